/** What training loops and their hub say to each other, and how it travels. Begin with {@link laconic.script.message.LoopRequest}. */
package laconic.script.message;
