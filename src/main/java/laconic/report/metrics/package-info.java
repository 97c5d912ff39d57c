/** Turns the nodes' reports into meters that Prometheus scrapes. Begin with {@link laconic.report.metrics.Metric}, which lists them all. */
package laconic.report.metrics;
