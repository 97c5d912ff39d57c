/** The keeper's folder, and a machine's calls to it. Begin with {@link laconic.job.keeper.KeeperFolder} and {@link laconic.job.keeper.KeeperFiles}. */
package laconic.job.keeper;
