/** {@code laconic join}, and the commands around it. Begin with {@link laconic.command.join.JoinCommand}. */
package laconic.command.join;
