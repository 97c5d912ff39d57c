/** Chooses local steps, fragments and bits by measuring the link. Begin with {@link laconic.loop.choice.Calibration}. */
package laconic.loop.choice;
