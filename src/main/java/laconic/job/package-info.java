/**
 * What a machine decides in a job, as state machines without threads, clocks, locks, files or sockets. Begin with {@link
 * laconic.job.Machine}. Each state machine lists its events and its transitions at the top of its file, and reaches the world through a port.
 * The package {@code actor} hosts them, and the other packages implement the ports.
 */
package laconic.job;
