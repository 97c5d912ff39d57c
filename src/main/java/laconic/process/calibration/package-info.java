/**
 * The automatic settings: measuring the link, and choosing rounds and compression. Begin with
 * {@link laconic.process.calibration.Calibration}.
 */
package laconic.process.calibration;
