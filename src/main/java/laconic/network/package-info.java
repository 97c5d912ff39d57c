/** How bytes get from one machine to another: frames, links and TLS. Begin with {@link laconic.network.routing.Endpoint}. */
package laconic.network;
