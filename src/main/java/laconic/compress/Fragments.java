package laconic.compress;

import java.util.List;
import java.util.function.LongFunction;
import java.util.function.LongToIntFunction;
import java.util.stream.IntStream;
import laconic.math.Span;

/**
 * Says which coordinates of the model a round carries. With R fragments, each slice of m coordinates is cut into pieces of ⌈m / R⌉, and
 * round t carries piece t mod R of every slice. R rounds are a <b>turn</b>.
 *
 * @param bounds slice s has the coordinates from bounds[s] to bounds[s + 1], exclusive; one server has one slice
 * @param count R in each round. It must give a round the same number at every call
 */
public record Fragments(int[] bounds, LongToIntFunction count) {

    /** The coordinates of a round, one span for each slice. A span is empty if the earlier pieces cover its slice. */
    public List<Span> spans(long round) {
        return IntStream.range(0, bounds.length - 1)
                .mapToObj(slice -> span(slice, round))
                .toList();
    }

    private Span span(int slice, long round) {
        int pieces = count.applyAsInt(round);
        int length = bounds[slice + 1] - bounds[slice];
        long size = (length - 1) / pieces + 1;
        long from = Math.floorMod(round, pieces) * size;
        return new Span((int) Math.min(length, from), (int) Math.min(length, from + size)).shifted(bounds[slice]);
    }

    /** The slice that has a coordinate. */
    public int sliceOf(int coordinate) {
        int slice = 0;
        while (bounds[slice + 1] <= coordinate) {
            slice++;
        }
        return slice;
    }

    /**
     * The compressor for one range of a slice. It sends those coordinates of the range that the round carries.
     *
     * @param inner compresses these coordinates in each round
     */
    public Compressor compressor(Span range, LongFunction<Compressor> inner) {
        int slice = sliceOf(range.from());
        return new FragmentCompressor(
                round -> {
                    Span part = span(slice, round).and(range);
                    return part.isEmpty() ? part : part.shifted(-range.from());
                },
                inner);
    }
}
