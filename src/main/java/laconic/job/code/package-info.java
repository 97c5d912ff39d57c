/**
 * The files of a project that travels, without the network. {@link laconic.job.code.SharedProject} selects and sends them, {@link
 * laconic.job.code.Project} lists them, and {@link laconic.job.code.ProjectFolder} checks and writes them on another machine.
 */
package laconic.job.code;
