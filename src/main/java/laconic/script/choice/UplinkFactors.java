package laconic.script.choice;

import java.util.List;
import java.util.stream.LongStream;
import laconic.compress.Fragments;
import laconic.compress.Tiling;
import laconic.math.ModelLayer;

/**
 * The part of low rank that the automatic settings send before an uplink's signs, and its cost.
 *
 * @param tiling of the whole model; null if the uplinks have only signs
 * @param bounds of the slices
 */
public record UplinkFactors(Tiling tiling, long[] bounds) {

    public static final UplinkFactors NONE = new UplinkFactors(null, null);

    /** The most rounds of a turn from which the cost is estimated. */
    private static final int SAMPLE = 16;

    /** From so many parameters on, the processor's time for a higher rank would lengthen the turn. */
    private static final int LARGE = 1 << 22;

    /** From so many on, the processor sets the turn. Four directions would add over a third to the first machine's work. */
    private static final int HUGE = 1 << 26;

    /** The factors' share of an uplink depends on the fragments. Until trials have measured the exchanges, so many are assumed. */
    private static final int ASSUMED_FRAGMENTS = 10;

    public static UplinkFactors of(List<ModelLayer> layers, long[] bounds) {
        long size = bounds[bounds.length - 1];
        int rank = size < LARGE ? Tiling.RANK_MAX : size < HUGE ? Tiling.RANK_OF_ONE_PASS : 1;
        return new UplinkFactors(Tiling.of(rank, layers), bounds);
    }

    /** 0 for no such part. */
    public int rank() {
        return tiling == null ? 0 : tiling.rank();
    }

    /** The bits of an uplink's factors for each entry, while the fragments are not known. */
    public double assumedBitsPerEntry() {
        return tiling == null ? 0 : ASSUMED_FRAGMENTS * bits(ASSUMED_FRAGMENTS) / bounds[bounds.length - 1];
    }

    /** The mean bits of an uplink's factors, if so many uplinks carry the model once. */
    double bits(int uplinks) {
        if (tiling == null) {
            return 0;
        }
        Fragments fragments = new Fragments(bounds, round -> uplinks);
        int rounds = Math.min(SAMPLE, uplinks);
        return LongStream.range(0, rounds)
                .map(k -> fragments.spans(k * uplinks / rounds).stream()
                        .mapToLong(tiling::bits)
                        .sum())
                .average()
                .orElseThrow();
    }
}
