/** The connection to a script's process, with its time-outs and errors. Begin with {@link laconic.script.channel.JsonChannel}. */
package laconic.script.channel;
