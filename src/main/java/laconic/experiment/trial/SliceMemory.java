package laconic.experiment.trial;

import static laconic.experiment.trial.MemoryPlan.JVM_BYTES;
import static laconic.experiment.trial.MemoryPlan.OVERHEAD;
import static laconic.experiment.trial.MemoryPlan.SCRATCH_BYTES;
import static laconic.experiment.trial.MemoryPlan.SKETCHES;
import static laconic.experiment.trial.MemoryPlan.size;

import java.util.Optional;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.method.Method;
import laconic.method.RangedMethod;
import laconic.node.event.Count;
import laconic.script.process.MemoryUse;
import laconic.script.process.ScriptModel;

/**
 * Plans the memory of a machine in a cluster with the automatic settings. A worker needs the model in float32, and a server shares that
 * model. All else goes to the disk if memory is short: first the window that a worker shares with its script, then the servers' vectors.
 */
record SliceMemory(long dimension) {

    /** The bytes of a server's residual and sketches, for each coordinate of its slice. */
    private static final double SERVER = Float.BYTES + SKETCHES;

    /** What a plan may fill of the heap, and of the machine. The operating system and its cache of files need the rest. */
    private static final double OF_HEAP = 0.9;

    private static final double OF_MACHINE = 0.85;

    /** Empty for other settings, for a small model, and for a run in one JVM. */
    static Optional<SliceMemory> of(Experiment experiment, Method method, Workload workload) {
        long dimension = workload.problem().size();
        boolean isAutomatic = method instanceof RangedMethod ranged && ranged.hasIndependentRanges();
        boolean isAlone = workload.script().filter(ScriptModel::isAlone).isPresent();
        return isAutomatic && experiment.slices() > 0 && !isAlone && dimension > RangeRules.LARGE
                ? Optional.of(new SliceMemory(dimension))
                : Optional.empty();
    }

    private long bytes(double perParameter) {
        return (long) (OVERHEAD * dimension * perParameter) + JVM_BYTES;
    }

    String text() {
        return "about " + size(bytes(Float.BYTES)) + " on each machine besides the script, and "
                + size(bytes(SERVER) - JVM_BYTES) + " more on the one that serves the model, which uses its disk if"
                + " memory is short";
    }

    /**
     * @param scripts the bytes that all scripts here certainly need
     * @param heap bytes that Java may take
     * @param machine bytes of the machine or container
     * @throws BadInputException if even the workers' models do not fit. Its message says what would
     */
    MemoryUse plan(int workers, long scripts, long heap, long machine) {
        long least = bytes(Float.BYTES * workers);
        if (least - JVM_BYTES + SCRATCH_BYTES > heap || least + scripts > machine) {
            throw refusal(workers, scripts, heap, machine);
        }
        double free = OF_MACHINE * machine - scripts - least;
        double served = Math.min(OF_HEAP * heap - least + JVM_BYTES - SCRATCH_BYTES, free) / (OVERHEAD * SERVER);
        // After an outage a window can hold the whole model.
        boolean hasRoomForWindows = free >= dimension * (OVERHEAD * SERVER + Float.BYTES * workers);
        return new MemoryUse(served >= dimension ? dimension : Math.max(0, (long) served / workers), hasRoomForWindows);
    }

    /** The bytes on the disk of a machine that serves the whole model. */
    long onDisk(MemoryUse use) {
        return (long) (SERVER * Math.max(0, dimension - use.served()));
    }

    private BadInputException refusal(int workers, long scripts, long heap, long machine) {
        long least = bytes(Float.BYTES * workers);
        long wanted = Math.min(machine - scripts, bytes(Float.BYTES * workers + SERVER));
        String limit = least + scripts <= machine
                ? ", but Java may take " + size(heap) + ": JDK_JAVA_OPTIONS=-Xmx" + ((wanted >> 30) + 1)
                        + "g allows enough"
                : (scripts == 0 ? "" : ", and " + size(scripts) + " for the scripts") + ", but this machine has "
                        + size(machine);
        // A smaller model makes the scripts smaller, too.
        double share = Math.min(
                (double) (heap - SCRATCH_BYTES) / (least - JVM_BYTES),
                (double) (machine - JVM_BYTES) / (least - JVM_BYTES + scripts));
        long millions = (long) (share * dimension / 1e6);
        return new BadInputException(dimension + " parameters need " + size(least) + " here for "
                + Count.of(workers, "worker") + limit
                + (millions > 0 ? "; now there is room for about " + millions + " million parameters" : ""));
    }
}
