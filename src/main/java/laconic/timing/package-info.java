/** How long the parts of a run wait for each other: {@link laconic.timing.Timeouts}. */
package laconic.timing;
