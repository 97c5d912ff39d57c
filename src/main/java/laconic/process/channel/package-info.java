/** The connection to a script's process, with its time-outs and errors. Begin with {@link laconic.process.channel.JsonChannel}. */
package laconic.process.channel;
