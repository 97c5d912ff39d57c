/** A machine's member of the cluster, with its workers and scripts. Begin with {@link laconic.job.worker.LocalWorkers}. */
package laconic.job.worker;
