/**
 * Connects the machines of {@code laconic join --invite}, which may be behind routers. Each process is a station, and dials the first one.
 * Begin with {@link laconic.cluster.link.Station}.
 */
package laconic.cluster.link;
