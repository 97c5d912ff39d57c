/** Chooses the machine that leads a run, without threads, clocks or files. Begin with {@link laconic.job.election.Election}. */
package laconic.job.election;
