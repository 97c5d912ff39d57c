/**
 * Data sets: files and seeded generators that become labelled rows, and the splits that give rows to workers. Begin
 * with {@link laconic.experiment.data.SampleFile}.
 */
package laconic.experiment.data;
