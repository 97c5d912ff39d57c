/** A worker's side of a run with training loops. Begin with {@link laconic.loop.worker.LoopNode}. */
package laconic.loop.worker;
