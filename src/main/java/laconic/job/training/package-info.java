/** What all commands that train share: the run directory, and a run from its start to its exit code. Begin with {@link laconic.job.training.Training}. */
package laconic.job.training;
