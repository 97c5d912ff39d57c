/** Chooses local steps, fragments and bits by measuring the link. Begin with {@link laconic.process.calibration.Calibration}. */
package laconic.process.calibration;
