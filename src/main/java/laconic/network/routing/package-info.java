/** The endpoints of a run, which route and relay packets, and keep the rates of their links. Begin with {@link laconic.network.routing.Endpoint}. */
package laconic.network.routing;
