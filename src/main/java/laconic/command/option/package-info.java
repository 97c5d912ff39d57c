/** The options that several commands share. Begin with {@link laconic.command.option.Subcommand}. */
package laconic.command.option;
