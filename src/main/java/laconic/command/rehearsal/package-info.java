/** {@code laconic try}: a real run within one computer, and the demonstration. Begin with {@link laconic.command.rehearsal.TryCommand}. */
package laconic.command.rehearsal;
