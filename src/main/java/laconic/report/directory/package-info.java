/** The files of a run directory, and their formats. Begin with {@link laconic.report.directory.RunDirectory}. */
package laconic.report.directory;
