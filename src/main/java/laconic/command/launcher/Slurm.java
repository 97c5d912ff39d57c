package laconic.command.launcher;

import java.util.List;
import laconic.experiment.BadInputException;

/** Each task of {@code srun} is a machine. A job keeps its number through a requeue, and each job of an array has its own. */
record Slurm(Variables variables) implements Launcher {

    static final String JOB = "SLURM_JOB_ID";

    @Override
    public String title() {
        return "Slurm";
    }

    @Override
    public String run() {
        return "slurm-" + variables.number(JOB);
    }

    /** Outside a step the job's nodes count, so that a batch script can stop its run. */
    @Override
    public List<String> leaders(String run) {
        String list = isTask() ? "SLURM_STEP_NODELIST" : "SLURM_JOB_NODELIST";
        List<String> hosts = HostList.first(LEADERS, variables.text(list))
                .orElseThrow(() -> variables.unfit(list, "a list of nodes such as gpu[01-04,07]"));
        return RunPort.leaders(hosts.stream(), run);
    }

    @Override
    public long members() {
        return ofTask("SLURM_STEP_NUM_TASKS");
    }

    @Override
    public String machine() {
        return "task-" + ofTask("SLURM_PROCID");
    }

    @Override
    public boolean mayLead() {
        return ofTask("SLURM_LOCALID") == 0;
    }

    private long ofTask(String name) {
        if (!isTask()) {
            throw new BadInputException(
                    "this command is in a job of Slurm, but only srun starts it on the job's nodes; type srun laconic join ...");
        }
        return variables.number(name);
    }

    /** The shell of {@code salloc} may be a step, too. Its number is just below 2^32. */
    private boolean isTask() {
        return variables.find("SLURM_STEP_ID").orElse("").matches("[0-9]{1,9}");
    }

    @Override
    public String secretAdvice() {
        return "type export LACONIC_SECRET=$(openssl rand -hex 16) before sbatch or srun, and keep that value to continue the run";
    }
}
