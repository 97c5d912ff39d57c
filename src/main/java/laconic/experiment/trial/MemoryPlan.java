package laconic.experiment.trial;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import laconic.compress.Payload;
import laconic.experiment.AggregationConfig;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.experiment.Recipe;
import laconic.math.Draw;
import laconic.math.SeededRandomness;
import laconic.math.StateVector;
import laconic.method.Method;
import laconic.method.RangedMethod;
import laconic.method.ServerMethod;
import laconic.method.topology.Mixing;
import laconic.node.Plan;
import laconic.node.server.ServerStreams;
import laconic.node.server.WorkerStreams;
import laconic.node.slice.SliceLayout;
import laconic.objective.Problem;
import laconic.replica.Stream;

/**
 * Estimates the memory that the nodes need for a script's model, and refuses runs that do not fit the machine.
 *
 * @param slices how often a worker's slice fits into the model, by default the widest; 0 without slices
 * @param server a server, or the coordinator of peers; with slices, all of them together
 * @param shared of a worker's bytes for each parameter, those that it shares with its loop, outside the heap
 * @param packed whether a loop's model is stored in float32 and fetched in place. The plan is then for the peak: after a restart, the
 *     machine with the newest model serves all slices until the others have caught up
 */
record MemoryPlan(
        long dimension, double slices, int n, boolean ranged, Need server, Need worker, int shared, boolean packed) {

    /**
     * A node's memory need, in bytes for each parameter.
     *
     * @param least the node cannot run with less
     * @param inOneJvm with its messages and scratch arrays
     * @param onCluster with copies of the messages that it receives, and room for a worker that returns
     */
    record Need(double least, double inOneJvm, double onCluster) {

        double planned(boolean alone) {
            return alone ? inOneJvm : onCluster;
        }
    }

    /** The number of a script's processes, and the bytes that each uses before it trains. */
    record Scripts(int count, long bytes) {
        static final Scripts NONE = new Scripts(0, 0);

        /** The bytes of each process that no other shares. */
        long own() {
            return Math.max(0, bytes - SHARED_BYTES);
        }
    }

    /** The JVM's overhead: a factor on the vectors, and a fixed amount. */
    static final double OVERHEAD = 1.08;

    static final long JVM_BYTES = 300_000_000L;

    /** No JVM of a run is smaller, without its vectors and its libraries. */
    private static final long JVM_BYTES_LEAST = 150_000_000L;

    /** Up to this much of a script's memory may be libraries that all scripts share. */
    private static final long SHARED_BYTES = 500_000_000L;

    /** The heap for the scratch arrays of ranges and the program's own objects. */
    static final long SCRATCH_BYTES = 200_000_000L;

    /** The bytes for each parameter of the split rule's state, with matrices of a few thousand columns. */
    static final double SKETCHES = 0.6;

    private static final int SAMPLE = 4096;
    private static final int STATE = Double.BYTES;

    /** The bytes of one entry of a decoded sparse message: a position and a value. */
    private static final int ENTRY = Integer.BYTES + Double.BYTES;

    static MemoryPlan of(Experiment experiment, Recipe recipe, Problem problem, Method method, Mixing mixing) {
        long d = problem.size();
        int n = problem.n();
        if (experiment.gossipsInFragments()) {
            return ofFragmentGossip(experiment, d, n, mixing);
        }
        if (!RangeRules.isPossible(experiment)) {
            int shared = method instanceof ServerMethod server ? copies(server) : n;
            int replicas = mixing == null ? 1 : mixing.neighbours(0).length + 1;
            return new MemoryPlan(d, 0, n, false, roughly(shared, 1, n), roughly(replicas, 2, replicas), 0, false);
        }
        ServerMethod sample = RangeRules.whole(experiment, recipe, problem, 0, Math.min(d, SAMPLE));
        Plan plan = new Plan(n, new SeededRandomness(0, n), experiment.wire(), 1);
        ServerStreams ofServer = new ServerStreams(plan, sample.streams());
        sample.server(ofServer);
        WorkerStreams ofWorker = new WorkerStreams(plan, sample.streams(), 0);
        sample.worker(0, ofWorker);
        double server = ofServer.vectors().stream()
                .filter(each -> each.length() == Math.min(d, SAMPLE))
                .mapToInt(StateVector::entryBytes)
                .sum();
        int gradient = experiment.hasFloat64Loop() ? Double.BYTES : Float.BYTES;
        double worker = STATE * ofWorker.locals().size() + gradient;
        double replicas = 0;
        double up = 0;
        double down = 0;
        double downCopies = 0;
        for (Stream stream : sample.streams()) {
            Payload message = sample(stream, plan);
            double bytes =
                    (message.bytes().length + (message.touched() == null ? 0.0 : ENTRY * message.touched().length))
                            / stream.width();
            double before = stream.retainsBefore() && message.touched() == null ? STATE : 0;
            int state = stream.mode() == Stream.Mode.MESSAGE ? 0 : stream.isPacked() ? Float.BYTES : STATE;
            replicas += state;
            server += stream.copies() * state;
            if (stream.way() == Stream.Way.UP) {
                up += bytes;
                server += stream.retainsBefore() ? STATE + n * before : 0; // with the mean of the memories
            } else {
                down += bytes;
                downCopies += stream.copies();
                server += stream.copies() * before;
                worker += stream.retainsBefore() ? STATE + before : 0; // with the perturbed model
            }
        }
        worker += replicas;
        // Without ranges scratch arrays have the model's length, and a checkpoint is a copy.
        boolean whole = !(method instanceof RangedMethod);
        double ofServerAlone = (whole ? 2 * server + 2 * STATE : server) + downCopies * down;
        double ofWorkerAlone = (whole ? 2 * worker + 2 * STATE : worker) + up;
        SliceLayout layout = experiment.sliceLayout();
        return new MemoryPlan(
                d,
                layout.hostsOnly() ? (double) d / layout.widest(d) : experiment.slices(),
                n,
                !whole,
                new Need(server, ofServerAlone, ofServerAlone + n * up + downCopies * STATE + replicas),
                new Need(
                        whole ? worker + Float.BYTES + STATE : worker,
                        ofWorkerAlone,
                        ofWorkerAlone + down + 2 * replicas),
                experiment.hasLoop() ? gradient : 0,
                !whole && experiment.slices() > 0 && sample.streams().get(0).isPacked());
    }

    /** The plan for a machine with these workers. With shares they serve only their own slices, and perhaps none. */
    MemoryPlan hosting(List<Integer> workers, SliceLayout layout) {
        if (slices == 0 || !layout.hostsOnly() || workers.isEmpty()) {
            return this;
        }
        long[] bounds = layout.bounds(dimension);
        double served = IntStream.range(0, layout.count())
                .filter(s -> workers.contains(layout.hosts().get(s)))
                .mapToLong(s -> bounds[s + 1] - bounds[s])
                .sum();
        return new MemoryPlan(
                dimension, workers.size() * (dimension / served), n, ranged, server, worker, shared, packed);
    }

    /**
     * A peer has x, x̂, its neighbours' x̂, and with the split rule its last step. Fixed settings and float64 need a scratch vector. After
     * a mean, the change of the whole model waits in shared memory.
     */
    private static MemoryPlan ofFragmentGossip(Experiment experiment, long d, int n, Mixing mixing) {
        int degree = IntStream.range(0, n)
                .map(i -> mixing.neighbours(i).length)
                .max()
                .orElseThrow();
        int entryBytes = experiment.roundsModel() ? Float.BYTES : STATE;
        double lasting = entryBytes * (degree + 2)
                + (AggregationConfig.splits(experiment) ? Byte.BYTES + SKETCHES / 2 : 0)
                + (experiment.isAutomatic() && experiment.roundsModel() ? 0 : STATE);
        Need peer = new Need(lasting, lasting, lasting + entryBytes);
        return new MemoryPlan(d, 0, n, false, new Need(0, 0, 0), peer, 0, false);
    }

    private static int copies(ServerMethod method) {
        return method.streams().stream()
                .filter(stream -> stream.mode() != Stream.Mode.MESSAGE)
                .mapToInt(Stream::copies)
                .sum();
    }

    /**
     * Estimates the need of a method that works on whole vectors, and so cannot be measured on a small sample.
     *
     * @param vectors the number of float64 vectors that the node has besides its replicas
     */
    private static Need roughly(int replicas, int vectors, int messages) {
        double planned = 2 * STATE * (replicas + 3) + Float.BYTES * messages;
        return new Need(STATE * (replicas + vectors), planned, planned + Float.BYTES * messages + 2 * STATE);
    }

    private static Payload sample(Stream stream, Plan plan) {
        Draw draw = plan.common(stream.purpose(), 0);
        double[] vector = new double[stream.width()];
        Arrays.setAll(vector, draw.part(1)::gaussian);
        return stream.compressor()
                .member(0, plan.n())
                .encoder(vector.length, plan.wire())
                .encode(vector, draw);
    }

    /** Bytes for each parameter on a machine. A worker may have the server of a slice. */
    private double perParameter(ToDoubleFunction<Need> which, boolean hub, int workers) {
        double servers =
                slices == 0 ? (hub ? 1 : 0) : packed ? Math.min(workers, 1) : Math.min(workers, slices) / slices;
        return servers * which.applyAsDouble(server) + workers * which.applyAsDouble(worker);
    }

    private long planned(boolean hub, int workers, boolean alone) {
        return (long) (OVERHEAD * dimension * perParameter(need -> need.planned(alone || packed), hub, workers))
                + JVM_BYTES;
    }

    double transientShare(boolean hub, int workers, boolean alone) {
        double planned = perParameter(need -> need.planned(alone), hub, workers);
        return planned == 0 ? 1 : 1 - perParameter(Need::least, hub, workers) / planned;
    }

    /** What the run needs in one JVM. */
    String inOneJvm() {
        return "about " + size(planned(true, n, true)) + " besides the scripts; Java may take "
                + size(Runtime.getRuntime().maxMemory());
    }

    /** What the machines of a cluster need. */
    String onCluster() {
        if (packed) {
            long without = (long) (OVERHEAD * dimension * (worker.inOneJvm - shared)) + JVM_BYTES;
            return "up to " + size(planned(false, 1, true))
                    + " for a worker while it serves the whole model, and about " + size(without)
                    + " while it serves nothing, besides the script";
        }
        if (ranged && slices > 0) { // Messages are small, and a returning worker fetches the model range by range.
            long without = (long) (OVERHEAD * dimension * worker.inOneJvm) + JVM_BYTES;
            return "about " + size(planned(false, 1, true)) + " for a worker that serves the widest slice, and "
                    + size(without) + " for one that serves none, besides the script";
        }
        return "about " + (slices > 0 ? "" : size(planned(true, 0, false)) + " on the server or coordinator, and ")
                + size(planned(false, 1, false)) + " for each worker besides its script";
    }

    /**
     * Refuses nodes that a machine has no room for.
     *
     * @param heap bytes that Java may take
     * @param machine bytes of the machine or container
     * @throws BadInputException whose message says what would fit
     */
    void check(boolean hub, int workers, boolean alone, Scripts scripts, long heap, long machine) {
        // With ranges the plan is exact. Otherwise it is an upper bound, which must not refuse a run that fits.
        ToDoubleFunction<Need> certain = need -> ranged ? need.inOneJvm : need.least;
        double each = perParameter(certain, hub, workers) + (packed && workers > 0 ? SKETCHES : 0);
        long own = scripts.own();
        long need = (long) (each * dimension) + (ranged && dimension > RangeRules.LARGE ? SCRATCH_BYTES : 0);
        long offHeap = shared * dimension;
        long planned = planned(hub, workers, alone);
        // The kernel kills a JVM that exceeds its container's limit, so the JVM's overhead must fit, too.
        long resident = packed && dimension > RangeRules.LARGE ? planned : need;
        if (need - workers * offHeap <= heap && resident + scripts.count * own <= machine) {
            return;
        }
        long fitting = IntStream.range(1, workers)
                .filter(fewer -> {
                    double bytes = OVERHEAD * dimension * perParameter(certain, hub, fewer) + JVM_BYTES;
                    return bytes - fewer * offHeap <= heap && bytes + Math.min(fewer, scripts.count) * own <= machine;
                })
                .count();
        boolean heapAlone = planned + scripts.count * own <= machine;
        // A smaller model makes the scripts smaller, too.
        double share = Math.min(
                (double) (heap - JVM_BYTES) / (planned - JVM_BYTES),
                (double) (machine - JVM_BYTES) / (planned - JVM_BYTES + scripts.count * own));
        String nodes =
                (hub ? "the server" : "") + (hub && workers > 0 ? " and " : "") + (workers > 0 ? workers(workers) : "");
        String limit = heapAlone
                ? ", but Java may take " + size(heap) + ": JDK_JAVA_OPTIONS=-Xmx" + ((planned >> 30) + 1)
                        + "g allows enough"
                : (scripts.count * own == 0 ? "" : ", and " + size(scripts.count * own) + " for the scripts")
                        + ", but this machine has " + size(machine);
        long millions = (long) (share * dimension / 1e6);
        String room = java.util.stream.Stream.of(
                        fitting > 0 ? workers(fitting) : "",
                        millions > 0 ? "about " + millions + " million parameters" : "")
                .filter(what -> !what.isEmpty())
                .collect(Collectors.joining(", or for "));
        throw new BadInputException(dimension + " parameters need " + size(planned) + " here for " + nodes + limit
                + (room.isEmpty() ? "" : "; now there is room for " + room));
    }

    /**
     * Refuses training loops that do not fit beside the nodes. Unlike {@link #check} it keeps no reserve, and counts only the machine's
     * own slices.
     *
     * @param loops the bytes that all scripts here certainly need
     */
    void checkWithLoops(boolean hub, int workers, long loops, long machine) {
        double servers = slices == 0 ? (hub ? 1 : 0) : Math.min(workers, slices) / slices;
        long nodes = JVM_BYTES_LEAST + (long) (dimension * (servers * server.least + workers * worker.least));
        if (loops > 0 && nodes + loops > machine) {
            throw new BadInputException(dimension + " parameters need at least " + size(nodes + loops) + " here ("
                    + size(loops) + " for the scripts, and " + size(nodes)
                    + " for Java and the shared memory), but the limit of this machine or container is "
                    + (machine >> 20) + " MiB; give it more memory, or take a smaller model");
        }
    }

    private static String workers(long count) {
        return count + (count == 1 ? " worker" : " workers");
    }

    static String size(long bytes) {
        return bytes < 1e9 ? Math.round(bytes / 1e6) + " MB" : String.format(Locale.ROOT, "%.1f GB", bytes / 1e9);
    }
}
