package laconic.script.process;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import laconic.process.Script;
import laconic.script.channel.AttachedProcess;
import laconic.script.process.child.ChildProcesses;
import laconic.script.process.child.MachineResources;
import laconic.script.process.child.ProcessRank;

/**
 * Starts the processes of one script, each with its own environment variables, output file and share of CPUs and GPUs.
 *
 * @param workers the workers of this machine; empty for all, or if not known yet
 * @param states the folder in which training loops save their state
 */
record ProcessLauncher(Script script, ScriptSetup setup, Duration timeout, List<Integer> workers, Path states) {

    /** Whether the file is a script to start. Otherwise it is a socket on which a process listens. */
    boolean canStart() {
        return Files.isRegularFile(script.pinned(script.file()));
    }

    /** Starts the process that describes the model. If it is a training loop, it belongs to this machine's first worker. */
    ModelProcess first(StoredStart start) throws IOException {
        if (!canStart()) {
            return new ModelProcess(new AttachedProcess(script.file()), setup, timeout, false, null, start);
        }
        ProcessRank rank = new ProcessRank(0, workers.isEmpty() ? setup.workers() : workers.size());
        return firstLoop() < 0 ? serving(new ProcessRank(0, 1), start) : loop(firstLoop(), rank, null, start);
    }

    /** The worker whose training loop the {@link #first} process is; -1 if it is started to serve. */
    int firstLoop() {
        return !setup.steps() || script.seemsToServe() ? -1 : workers.isEmpty() ? 0 : workers.get(0);
    }

    ModelProcess serving(ProcessRank rank) throws IOException {
        return serving(rank, null);
    }

    private ModelProcess serving(ProcessRank rank, StoredStart start) throws IOException {
        return new ModelProcess(
                new ChildProcesses(script.with(rank.environment())), setup, timeout, false, null, start);
    }

    /** Starts a worker's training loop, with its own output and state files. It must have {@code model}. */
    ModelProcess loop(int worker, ProcessRank rank, ModelDescription model) throws IOException {
        return loop(worker, rank, model, null);
    }

    private ModelProcess loop(int worker, ProcessRank rank, ModelDescription model, StoredStart start)
            throws IOException {
        Map<String, String> variables = new HashMap<>(
                new ProcessRank(rank.number(), rank.processes(), script.groupSize()).loopEnvironment(setup.workers()));
        variables.put(Script.RANK, Integer.toString(worker));
        variables.put("LACONIC_WORKERS", Integer.toString(setup.workers()));
        variables.put("LACONIC_RANGE", Integer.toString(setup.range()));
        variables.put("LACONIC_SEED", Long.toString(setup.seed()));
        variables.put(
                "LACONIC_LOOP_STATE",
                states.resolve("worker-" + worker + ".state").toString());
        Path output = script.output();
        if (output != null && worker > 0) {
            String name = output.getFileName().toString();
            output = output.resolveSibling(name.replaceFirst("(\\.[^.]*)?$", "-" + worker + "$1"));
        }
        Script own = script.with(variables).printingTo(output);
        return new ModelProcess(new ChildProcesses(own), setup, timeout, true, model, start);
    }

    /** The most processes that may serve this many workers here. A user's limit of 0 means as many as processors and memory allow. */
    int maxProcesses(ModelDescription model, int workers, int requested) {
        if (!canStart()) {
            return 1;
        }
        if (requested > 0) {
            return Math.min(requested, workers);
        }
        long fit = model.memory() == 0 ? workers : MachineResources.MEMORY / 2 / model.memory();
        return (int) Math.max(
                1, Math.min(fit, Math.min(workers, Runtime.getRuntime().availableProcessors())));
    }

    /** Deletes the loops' saved states, unless they are in the run directory. No further process will start. */
    void discard() {
        File[] saved = script.output() == null ? states.toFile().listFiles() : null;
        if (saved != null) {
            Arrays.stream(saved).forEach(File::delete);
            states.toFile().delete();
        }
    }
}
