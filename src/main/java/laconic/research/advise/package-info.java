/** Predicts a run's time from a link, this machine and a short probe run. Begin with {@link laconic.research.advise.Costs}. */
package laconic.research.advise;
