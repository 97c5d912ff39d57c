/**
 * Connects the machines of {@code laconic join --invite}, which may be behind routers. Each process is a site, and dials the first one.
 * Begin with {@link laconic.cluster.site.Site}.
 */
package laconic.cluster.site;
