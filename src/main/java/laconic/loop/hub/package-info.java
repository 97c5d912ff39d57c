/** The hub's side of a run with training loops. Begin with {@link laconic.loop.hub.LoopHub}. */
package laconic.loop.hub;
