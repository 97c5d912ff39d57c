/** What a process is given from outside: the command line of a {@link laconic.process.Script}, the {@link laconic.process.Timeouts}, and the {@link laconic.process.Notice} before a kill. */
package laconic.process;
