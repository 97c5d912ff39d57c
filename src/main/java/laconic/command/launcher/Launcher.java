package laconic.command.launcher;

import java.util.List;
import java.util.Optional;

/** A scheduler that starts the same command on all machines of a job. Its variables stand in for the options of an invitation. */
public interface Launcher {

    /** Three machines that may lead outlive the loss of any one. */
    int LEADERS = 3;

    /** Slurm comes last, because another launcher may run inside its job. */
    static Optional<Launcher> of(Variables variables) {
        if (variables.has(SkyPilot.NODES)) {
            return Optional.of(new SkyPilot(variables));
        }
        if (variables.has(Kubeflow.FIRST)) {
            return Optional.of(new Kubeflow(variables));
        }
        return variables.has(Slurm.JOB) ? Optional.of(new Slurm(variables)) : Optional.empty();
    }

    String title();

    /** As {@code --run}. It stays when the launcher restarts the job, also on other machines. */
    String run();

    /** The addresses of the machines that may lead the run of this name, as HOST:PORT. */
    List<String> leaders(String run);

    /** As {@code --members}. */
    long members();

    /** As {@code --name}. It follows the rank, so a job that restarts on other hosts finds its votes and its run directory. */
    String machine();

    /** False if another process on this host has the host's address. */
    default boolean mayLead() {
        return true;
    }

    /** How a user gives {@code LACONIC_SECRET} to all machines. */
    String secretAdvice();
}
