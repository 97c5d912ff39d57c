/**
 * Files that survive a crash: the checkpoints of a run in one JVM, and the log of a server. Begin with {@link laconic.store.RecordFile},
 * which both use, then {@link laconic.store.Checkpoint}. Temporary files are in {@link laconic.store.TemporaryFolder}.
 */
package laconic.store;
