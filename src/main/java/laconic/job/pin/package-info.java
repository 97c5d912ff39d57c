/** Keeps a run's code from changing under it. Read {@link laconic.job.pin.PinnedCode} first. Python's half is {@code laconic/_pinned}. */
package laconic.job.pin;
