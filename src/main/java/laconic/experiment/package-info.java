/**
 * Parses an experiment file (HOCON) into a checked, immutable {@link laconic.experiment.Experiment}. The
 * {@link laconic.experiment.Catalogue} resolves its names.
 *
 * <p>Catalogue entries are declared with {@link laconic.experiment.Settings} and {@link laconic.experiment.Key}, and an experiment's keys
 * name those entries. Extensions and programs import both from this package, so moving the entries to their own package would create a
 * cycle.
 */
package laconic.experiment;
