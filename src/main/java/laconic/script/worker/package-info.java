/** A worker's side of a run with training loops. Begin with {@link laconic.script.worker.LoopNode}. */
package laconic.script.worker;
