package laconic.script.choice;

import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import laconic.compress.BlockSigns;
import laconic.compress.Compressor;
import laconic.compress.Identity;

/**
 * The settings that a run chooses from its {@link RoundCosts}, so that an update reaches the other workers soonest.
 *
 * @param steps the fewest local steps in a round. A loop takes more while its answer is late
 * @param fragments the rounds of a turn
 * @param bits for each entry of a fragment; {@link #DENSE} for no compression
 * @param overlaps as {@link RoundSettings#overlaps}
 */
public record AutomaticChoice(int steps, int fragments, int bits, boolean overlaps) {

    public static final int DENSE = Float.SIZE;

    /** More bits than signs gain little, so their exchange may take only this share of a round. */
    private static final double SHARE_WITH_MORE_BITS = 0.4;

    /** A step spent waiting for the answer harms training this many times as much as a step spent waiting to be sent. */
    private static final double DELAY_WEIGHT = 3;

    /** The entries of each slice in the smallest messages, whose transfer time is negligible even on the slowest link. */
    private static final int SMALLEST_ENTRIES = 1024;

    /**
     * A fragment takes memory, and the messages of a large one outlive Java's young generation. So in a round of several steps, each of these
     * sizes that a slice's fragment exceeds must divide the lateness by {@link #LARGE_GAIN}.
     */
    private static final List<Integer> LARGE_ENTRIES = List.of(17_000_000, 40_000_000);

    private static final double LARGE_GAIN = 1.3;

    /** With one round in flight. */
    public AutomaticChoice(int steps, int fragments, int bits) {
        this(steps, fragments, bits, false);
    }

    /** The choice with the smallest messages, for slices of this length. */
    static AutomaticChoice smallest(int steps, long sliceLength) {
        return new AutomaticChoice(steps, Math.toIntExact(Math.ceilDiv(sliceLength, SMALLEST_ENTRIES)), 1);
    }

    /** The best choice with a {@link #load} of at most {@code loadMax}, for slices of this length. More bits never lengthen the turn. */
    public static AutomaticChoice of(RoundCosts costs, long sliceLength, double loadMax) {
        return of(costs, sliceLength, loadMax, false);
    }

    /** @param keepsOverlap whether to prefer overlapping rounds, as long as any would keep the exchange busy */
    static AutomaticChoice of(RoundCosts costs, long sliceLength, double loadMax, boolean keepsOverlap) {
        AutomaticChoice signs = withSigns(costs, sliceLength, loadMax, keepsOverlap);
        return IntStream.of(DENSE, 4, 2)
                .mapToObj(bits -> new AutomaticChoice(signs.steps, signs.fragments, bits))
                .filter(each -> each.load() <= loadMax && each.bitsLoad(costs) <= 1)
                .findFirst()
                .orElse(signs);
    }

    private static AutomaticChoice withSigns(RoundCosts costs, long sliceLength, double loadMax, boolean keepsOverlap) {
        int most = smallest(1, sliceLength).fragments;
        int fewest = (int) Math.min(most, Math.max(1, Math.ceil(BlockSigns.OVERHEAD / loadMax - 1e-9)));
        AutomaticChoice best = costs.planned(new AutomaticChoice(1, fewest, 1));
        double least = Double.POSITIVE_INFINITY;
        // A turn has at least a step for each fragment, so more fragments than the least lateness cannot be better.
        for (int fragments = fewest; fragments <= Math.min(most, least); fragments += 1 + fragments / 32) {
            for (boolean overlaps : fragments > 1 && costs.parts() > 0 ? List.of(false, true) : List.of(false)) {
                AutomaticChoice each = costs.planned(new AutomaticChoice(1, fragments, 1, overlaps));
                double lateness = each.lateness(costs)
                        * each.neededGain(costs, sliceLength)
                        * (keepsOverlap && !overlaps ? 2 : 1);
                if (lateness < least && (!overlaps || costs.isPaced(each))) {
                    best = each;
                    least = lateness;
                }
            }
        }
        return best;
    }

    private double neededGain(RoundCosts costs, long sliceLength) {
        long exceeded = LARGE_ENTRIES.stream()
                .filter(entries -> sliceLength / fragments > entries)
                .count();
        return costs.expectedSteps(this) >= 2 * costs.leastSteps(1) ? Math.pow(LARGE_GAIN, exceeded) : 1;
    }

    AutomaticChoice withSteps(int count) {
        return new AutomaticChoice(count, fragments, bits, overlaps);
    }

    AutomaticChoice withoutOverlap() {
        return new AutomaticChoice(steps, fragments, bits);
    }

    /** The exchange as a multiple of what it may take with more bits than signs; 0 with signs. */
    double bitsLoad(RoundCosts costs) {
        return bits == 1 ? 0 : costs.exchange(load()) / (SHARE_WITH_MORE_BITS * steps * costs.step());
    }

    /** The bits of a round's message for each parameter of the model. */
    public double load() {
        return (bits == DENSE ? bits : bits * BlockSigns.OVERHEAD) / fragments;
    }

    /** The steps that an update waits, weighted by their harm. With few bits, part of an update waits for later turns. */
    double lateness(RoundCosts costs) {
        return costs.expectedSteps(this) * (fragments * (1 + 0.5 / (bits * bits)) + DELAY_WEIGHT * (overlaps ? 2 : 1));
    }

    Compressor compressor() {
        return bits == DENSE ? new Identity() : new BlockSigns(bits);
    }

    /** Whether a part of low rank precedes the signs of an uplink, in a run with this {@link RoundSettings#uplinkRank}. */
    boolean hasFactors(int rank) {
        return rank > 0 && bits != DENSE;
    }

    /** The section {@code method} of an experiment with this compression. */
    public String method(RoundRule rule) {
        return method(rule, 0);
    }

    private String method(RoundRule rule, int rank) {
        String compressor = bits == DENSE ? "{ type = identity }" : "{ type = block-signs, bits = " + bits + " }";
        String up =
                hasFactors(rank) ? "{ type = low-rank-signs, rank = " + rank + ", bits = " + bits + " }" : compressor;
        return rule.method(up, compressor);
    }

    /** The keys of an experiment with these settings. */
    public String keys(RoundRule rule) {
        return keys(rule, 0);
    }

    public String keys(RoundRule rule, int rank) {
        if (rule instanceof PresetRule) {
            return "local.steps = " + steps + "\n";
        }
        return "local { steps = " + steps + ", delay = auto }\nfragments = " + fragments + "\n" + method(rule, rank);
    }

    /** The settings in words, with the seconds of the slowest step and of an exchange. */
    public String explained(RoundRule rule, int rank, boolean ownPace, double step, double exchange) {
        return String.format(
                Locale.ROOT,
                "%s, with %s%s; a step takes %.3g s, and an exchange %.3g s",
                rule instanceof PresetRule
                        ? "an exchange after every " + (steps == 1 ? "step" : steps + " steps")
                        : this,
                hasFactors(rank) ? "a low-rank part in each uplink and " : "",
                rule.explained(ownPace),
                step,
                exchange);
    }

    @Override
    public String toString() {
        return (fragments == 1 ? "the whole model" : "1/" + fragments + " of the model") + " after every "
                + (steps == 1 ? "step" : steps + " steps") + ", "
                + (bits == DENSE ? "without compression" : bits == 1 ? "as signs" : "with " + bits + " bits an entry")
                + (overlaps ? ", two rounds at a time" : "");
    }
}
