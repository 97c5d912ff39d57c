/** Chooses local steps and compression by measuring the link. Begin with {@link laconic.process.calibration.Calibration}. */
package laconic.process.calibration;
