/** The commands of {@code laconic}: they parse options, connect the layers and print results. Begin with {@link laconic.command.Main}. */
package laconic.command;
