/** Chooses the machine that leads a run, without threads, clocks or files. Begin with {@link laconic.cluster.election.Election}. */
package laconic.cluster.election;
