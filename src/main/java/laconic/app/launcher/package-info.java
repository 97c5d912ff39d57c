/** Reads a run's machines from the variables of Slurm, Kubeflow Trainer or SkyPilot. Begin with {@link laconic.app.launcher.Launcher}. */
package laconic.app.launcher;
