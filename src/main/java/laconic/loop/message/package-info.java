/** What training loops and their hub say to each other, and how it travels. Begin with {@link laconic.loop.message.LoopRequest}. */
package laconic.loop.message;
