/** What the commands that train share: their options, the run directory, and a run from its start to its exit code. */
package laconic.job.training;
