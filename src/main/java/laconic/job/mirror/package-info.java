/** A standby's copies of the leader's rows and of the scripts' saved files. Begin with {@link laconic.job.mirror.Copies}. */
package laconic.job.mirror;
