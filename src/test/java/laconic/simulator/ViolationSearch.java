package laconic.simulator;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Method;
import java.util.List;
import java.util.function.LongFunction;
import laconic.actor.rules.PlacementSwarm;
import laconic.node.Report;
import laconic.node.server.Participations;
import laconic.simulator.job.MainJob;
import laconic.simulator.job.WholeJob;

/** Searches for an invariant violation with one seed. The mutation tests run it inside a {@link MutatedSystem}. */
final class ViolationSearch implements LongFunction<String> {

    private static final String[] WITHOUT_BARRIER = {"ef-sgd", "diana", "mcm", "ef21", "rand-mcm", "ef21-p"};

    private final Mutant.Target target;

    /** @param target the name of a {@link Mutant.Target}, which this system's own enum has */
    ViolationSearch(String target) {
        this.target = Mutant.Target.valueOf(target);
    }

    /** A method after another, so that few seeds see all of them. */
    @Override
    public String apply(long seed) {
        MethodCase[] methods = MethodCase.values();
        return switch (target) {
            case EDGES -> ExchangeSwarm.violation(seed);
            case PEERS -> seed % 2 == 0 ? GossipSwarm.violation(seed / 2) : MembershipSwarm.violation(seed);
            case ROUNDS -> new Swarm(methods[(int) (seed % methods.length)], seed).violation();
            case SNAPSHOTS -> SnapshotSwarm.violation(seed);
            case FLIPS -> flipped(seed);
            case SLICES -> sliced(seed);
            case DEALER -> new DealSimulation(seed).violation();
            case MAIN_JOB -> new MainJob(seed).violation();
            case END_OF_MAIN_JOB -> MainJob.withKillsAtEnd(seed).violation();
            case WHOLE_JOB -> new WholeJob(seed).violation();
            case ELECTION -> new ElectionWorld(seed).violation();
            case PLACEMENT -> PlacementSwarm.violation(seed);
            case ASYNCHRONOUS -> simulated(WITHOUT_BARRIER[(int) (seed % WITHOUT_BARRIER.length)], 3 * seed);
        };
    }

    private static String sliced(long seed) {
        try {
            return new ComingAndGoingTest()
                    .violationsWithDepartures(seed).stream().findFirst().orElse(null);
        } catch (RuntimeException | AssertionError e) {
            return e.toString();
        }
    }

    /** A bit that flips where no increment goes, just before digests are counted anew, is noticed at once. */
    private static String flipped(long seed) {
        Quadratics problem = new Quadratics(3, 64, 0.1, seed);
        Scenario scenario = new Scenario(
                        MethodCase.EF21_P.method(problem), problem, Participations.full(3), 1_000_000_000, seed)
                .flipping(BitFlip.before(256));
        try {
            scenario.run(Network.IDEAL, List.of(), seed, 257);
        } catch (AssertionError e) {
            return null; // The copies were compared before the worker compared them.
        }
        long noticed = scenario.count(Report.Incident.Kind.DIGEST_MISMATCH);
        return scenario.flips == noticed ? null : scenario.flips + " bits flipped, " + noticed + " were noticed";
    }

    /** What {@code laconic simulate} finds: its swarm draws runs without a barrier at every third seed. */
    private static String simulated(String method, long seed) {
        StringWriter output = new StringWriter();
        PrintWriter out = new PrintWriter(output);
        try {
            Method execute = Class.forName("laconic.command.Main")
                    .getDeclaredMethod("execute", PrintWriter.class, PrintWriter.class, String[].class);
            execute.setAccessible(true);
            String[] words = {
                "simulate",
                "--swarm",
                "--quiet",
                "--seeds",
                seed + ".." + seed,
                "--set",
                "method={ type = " + method + " }"
            };
            return (int) execute.invoke(null, out, out, words) == 0
                    ? null
                    : output.toString().lines().findFirst().orElse("");
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
