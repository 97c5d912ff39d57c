/** Records a run's results while it runs. Begin with {@link laconic.report.Recorder}. */
package laconic.report;
