/** Reads a run's machines from the variables of Slurm, Kubeflow Trainer or SkyPilot. Begin with {@link laconic.job.launcher.Launcher}. */
package laconic.job.launcher;
