/** HTML pages. Begin with {@link laconic.report.page.RunReport} for one run, and {@link laconic.report.page.Comparison} for several. */
package laconic.report.page;
