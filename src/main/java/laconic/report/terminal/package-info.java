/** What the terminal shows during a run. Begin with {@link laconic.report.terminal.ProgressLine}. */
package laconic.report.terminal;
