/**
 * The experiment file: HOCON becomes a checked, immutable {@link laconic.experiment.Experiment}, whose names the {@link
 * laconic.experiment.Catalogue} resolves.
 *
 * <p>The entries of the catalogue are written in {@link laconic.experiment.Settings} and {@link laconic.experiment.Key}, and an
 * experiment's keys name those entries. Extensions and programs import both ends by this package's name, so what lies between them
 * is in it, too: a package of its own would need this one and be needed by it.
 */
package laconic.experiment;
