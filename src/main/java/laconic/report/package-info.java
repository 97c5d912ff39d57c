/** Records a run's results while it goes on. Begin with {@link laconic.report.Recorder}. */
package laconic.report;
