/** {@code laconic join}: its machines, the record of its runs, and the program of a cluster's member. */
package laconic.job.host;
