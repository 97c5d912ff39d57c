/** The nodes of a run with training loops, and the measurement of their time. Begin with {@link laconic.process.loop.LoopNode}. */
package laconic.process.loop;
