/** The hub's side of a run with training loops. Begin with {@link laconic.script.hub.LoopHub}. */
package laconic.script.hub;
