/** Assembles a checked experiment into data, a method and nodes. Begin with {@link laconic.trial.Trial}. */
package laconic.trial;
