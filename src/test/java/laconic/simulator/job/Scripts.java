package laconic.simulator.job;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.DoublePredicate;
import java.util.function.LongToIntFunction;
import java.util.stream.IntStream;
import laconic.compress.Fragments;
import laconic.compress.Senders;
import laconic.method.topology.Mixing;
import laconic.node.event.MeasuredLinks;
import laconic.node.slice.SliceLayout;
import laconic.script.choice.RoundSettings;
import laconic.script.choice.SettingsSchedule;
import laconic.script.choice.UplinkFactors;

/** What the {@link StandInLoop}s of one simulated job have in common, and what they have done. */
final class Scripts {

    final int n;
    final int steps;

    /** A prime number above the steps, so that each step has a coordinate of its own. */
    final int dimension;

    final long[] stepNanos;
    final SliceLayout layout;

    /** Null for common data. */
    final SiteChecks sites;

    /** Those of all processes, in the order of their start. */
    final List<StandInLoop> loops = new ArrayList<>();

    /** By round, the numbers of fragments that the machines have used. */
    final TreeMap<Long, Set<Integer>> fragments = new TreeMap<>();

    /** By round, the model of a checkpoint. */
    final TreeMap<Long, double[]> checkpoints = new TreeMap<>();

    /** By coordinate, the last round that has taken a step. */
    final long[] sentIn;

    MeasuredLinks links = MeasuredLinks.UNKNOWN;
    Senders senders = Senders.ALL;
    boolean hasEqualSteps;

    /** Whether two rounds are in flight whatever the hub has chosen. That takes more fragments than so small a model would get. */
    boolean alwaysOverlaps;

    /** Whether nothing fails but single messages. */
    boolean isUndisturbed;

    /** Whether the scripts linger at the end of a loop. One that takes its batches by {@code next} cannot. */
    boolean linger;

    /** Null with a server. */
    Mixing graph;

    /** The rounds of all workers whose uplinks have left before their own report. */
    int earlyRounds;

    int boards;
    long wantedCheckpoint = -1;

    /** By round, the number of the uplinks' fragments; 1 if the machines disagree. */
    private final Map<Long, Integer> uplinkFragments = new HashMap<>();

    Scripts(int steps, int dimension, long[] stepNanos, SliceLayout layout, SiteChecks sites) {
        n = stepNanos.length;
        this.steps = steps;
        this.dimension = dimension;
        this.stepNanos = stepNanos;
        this.layout = layout;
        this.sites = sites;
        sentIn = new long[dimension];
    }

    /** The time that the steps take without a failure. */
    static double seconds(int steps, long[] stepNanos, SiteChecks sites) {
        return sites != null
                ? sites.seconds(stepNanos)
                : steps
                        / Arrays.stream(stepNanos)
                                .mapToDouble(each -> 1e9 / each)
                                .sum();
    }

    /** The value of {@code slice-parts} in a seed's job. */
    static String parts(long seed) {
        int parts = new SplittableRandom(~seed).nextInt(1, 4);
        return parts == 1 ? "null" : Integer.toString(parts);
    }

    static boolean alwaysOverlaps(long seed) {
        return new SplittableRandom(-seed).nextBoolean();
    }

    static int coordinate(long step, int dimension) {
        return (int) (step * 997 % dimension);
    }

    /** The steps below {@code count} for which a model's coordinate passes the test. */
    static IntStream stepsWith(double[] model, int count, DoublePredicate times) {
        return IntStream.range(0, count).filter(step -> times.test(model[coordinate(step, model.length)]));
    }

    long reachedStep() {
        return loops.stream().mapToLong(each -> each.position).max().orElseThrow();
    }

    SettingsSchedule settings() {
        return new SettingsSchedule(layout, dimension, UplinkFactors.NONE, true);
    }

    /** Those of the uplinks to a server. */
    Fragments fragments(RoundSettings settings) {
        LongToIntFunction count = round -> {
            int own = settings.fragments(round) + (alwaysOverlaps ? 2 : 0);
            uplinkFragments.merge(round, own, (one, other) -> one.equals(other) ? one : 1);
            return own;
        };
        return new Fragments(layout.bounds(dimension), count, round -> 1, senders);
    }

    /** An answer has all that the round's uplinks have brought, so no step waits in the server's residual. */
    Fragments answers() {
        return new Fragments(layout.bounds(dimension), round -> uplinkFragments.getOrDefault(round, 1));
    }

    Fragments gossipFragments(RoundSettings settings) {
        return new Fragments(new long[] {0, dimension}, settings::fragments);
    }
}
