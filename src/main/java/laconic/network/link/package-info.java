/**
 * Connects the machines of {@code laconic join --invite}, which may be behind routers. Each process is an endpoint, and dials the first one.
 * Begin with {@link laconic.network.link.Endpoint}.
 */
package laconic.network.link;
