/** How bytes get from one machine to another: frames, links and TLS. Begin with {@link laconic.network.link.Endpoint}. */
package laconic.network;
