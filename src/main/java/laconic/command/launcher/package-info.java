/** Reads a run's machines from the variables of Slurm, Kubeflow Trainer or SkyPilot. Begin with {@link laconic.command.launcher.Launcher}. */
package laconic.command.launcher;
