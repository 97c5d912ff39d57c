/** What the terminal shows during a run. Begin with {@link laconic.app.terminal.ProgressLine}. */
package laconic.app.terminal;
