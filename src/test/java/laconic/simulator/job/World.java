package laconic.simulator.job;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import laconic.experiment.Experiment;
import laconic.node.event.MeasuredLinks;

/** The machines of one simulated job, and all around them. Everything follows from the seed. */
final class World {

    private static final int DIMENSION = 211;
    private static final double SLOW_LINK = 50_000;

    final Clock clock = new Clock();
    final Story story = new Story(clock);
    final SplittableRandom random;

    /** For the faults and the operator. So a change of the product seldom changes the faults of a stored seed. */
    final Dice fate;

    /** Lengthens some partitions. It takes no draw from the other streams, so it changes only the jobs that have such a partition. */
    final Dice lengths;

    /** Fills disks before some stops. As {@link #lengths}, it changes only the jobs that have such a stop. */
    final Dice stops;

    final Shape shape;
    final SharedProject project;
    final Scripts scripts;
    final JobNodes nodes;
    final List<Computer> computers;
    final SimulatedNetwork network;
    final KeeperVolume keeper;
    final Commits commits = new Commits(this);
    final Progress progress = new Progress(this);
    final StepAccount account = new StepAccount(this);

    /** When the last fault of a disk, the network, the keeper or a frozen machine ends. */
    private long disturbedUntil = -1;

    private final Dice delays;
    private long numbers;

    World(long seed) {
        this(seed, false);
    }

    /** @param mayShareCode whether the seed may draw a job with shared code */
    World(long seed, boolean mayShareCode) {
        random = new SplittableRandom(seed);
        shape = Shape.draw(random);
        project = new SharedProject(this, seed, mayShareCode);
        fate = new Dice(random.split());
        delays = new Dice(random);
        lengths = new Dice(new SplittableRandom(~seed));
        stops = new Dice(new SplittableRandom(seed + (1L << 32)));
        int n = shape.members().max();
        int steps = 2 * random.nextInt(40, 100);
        long[] stepNanos =
                random.longs(n, 8 * Clock.SECOND / 10, 2 * Clock.SECOND).toArray();
        SiteChecks sites = shape.hasOwnData() ? new SiteChecks(n, steps, random) : null;
        int[] shares = IntStream.range(0, n)
                .map(worker -> worker == 0 || random.nextBoolean() ? 1 : 0)
                .toArray();
        String text = """
                seed = %s, workers = %s, slice-shares = %s, slice-parts = %s, participation { lost = leave, quorum = 0.5 }
                problem { type = least-squares, data { type = synthetic, rows = 8, features = 8 } }, method.type = double-squeeze, stop.rounds = 1
                """.formatted(seed, n, Arrays.toString(shares), Scripts.parts(seed));
        Experiment experiment = Experiment.parse(text, "the whole job", Path.of(""), List.of());
        scripts = new Scripts(steps, DIMENSION, stepNanos, experiment.sliceLayout(), sites);
        scripts.alwaysOverlaps = Scripts.alwaysOverlaps(seed);
        // Most jobs believe in a slow link, whose rare notes make a seed cheap.
        scripts.links = random.nextInt(8) == 0
                ? MeasuredLinks.UNKNOWN
                : new MeasuredLinks(SLOW_LINK, SLOW_LINK, SLOW_LINK, 0.1);
        nodes = new JobNodes(experiment, scripts, shape.members().min());
        nodes.checkpointEvery = 6;
        computers = IntStream.range(0, shape.machines())
                .mapToObj(index -> new Computer(this, index))
                .toList();
        network = new SimulatedNetwork(this);
        keeper = new KeeperVolume(this);
        story.tell("job", shape + ", " + steps + " steps, shares " + Arrays.toString(shares));
        shape.episodes().forEach(story.episodes()::add);
        if (project.isShared) {
            story.episodes().add(Episode.SHARED_CODE);
        }
    }

    long now() {
        return clock.now();
    }

    /** A random delay in nanoseconds. */
    long seconds(double least, double most) {
        return delays.seconds(least, most);
    }

    /** Higher than all earlier ones. */
    long nextNumber() {
        return ++numbers;
    }

    /** Notes a fault, and returns when it ends. */
    long disturb(long nanos) {
        disturbedUntil = Math.max(disturbedUntil, now() + nanos);
        return now() + nanos;
    }

    boolean isCalmSince(long time) {
        return disturbedUntil < time;
    }

    /** Also those that only receive their code, or wait for a correction. */
    List<Computer> busyComputers() {
        return computers.stream().filter(Computer::isBusy).toList();
    }

    List<Command> commands() {
        return computers.stream().flatMap(each -> each.running().stream()).toList();
    }
}
