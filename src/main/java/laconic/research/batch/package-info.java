/** Runs without actors: sweeps over all cores, checks of many seeds, and replays. Begin with {@link laconic.research.batch.RunHistory}. */
package laconic.research.batch;
