/** Assembles a checked experiment into data, a method and nodes. Begin with {@link laconic.experiment.trial.Trial}. */
package laconic.experiment.trial;
