/** Chooses local steps, fragments and bits by measuring the link. Begin with {@link laconic.script.choice.Calibration}. */
package laconic.script.choice;
