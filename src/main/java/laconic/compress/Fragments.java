package laconic.compress;

import java.util.List;
import java.util.function.LongFunction;
import java.util.function.LongToIntFunction;
import java.util.stream.IntStream;
import laconic.math.ModelSpan;

/**
 * Says which coordinates of the model a round carries. With R fragments, each slice of m coordinates is cut into pieces of ⌈m / R⌉, and
 * round t carries piece t mod R of every slice. R rounds are a <b>turn</b>.
 *
 * <p>A worker with a slow uplink spreads the model over k turns: it cuts each piece into k again, and sends the next of these in each turn.
 *
 * @param bounds slice s has the coordinates from bounds[s] to bounds[s + 1], exclusive; one server has one slice
 * @param count R in each round. It must give a round the same number at every call
 * @param turns k in each round, with the same rule
 * @param senders the other workers' uplinks are empty
 */
public record Fragments(long[] bounds, LongToIntFunction count, LongToIntFunction turns, Senders senders) {

    /** Fragments that carry the whole model in every turn. */
    public Fragments(long[] bounds, LongToIntFunction count) {
        this(bounds, count, round -> 1, Senders.ALL);
    }

    /** The fragments of the server's answers, which carry the whole model in every turn. */
    public Fragments ofAnswers() {
        return new Fragments(bounds, count);
    }

    /** The rounds after which a worker has sent every coordinate, with the settings of this round. */
    public int period(long round) {
        return pieces(round) * senders.turns();
    }

    private int pieces(long round) {
        return count.applyAsInt(round) * turns.applyAsInt(round);
    }

    /** The coordinates of a round, one span for each slice. A span is empty if the earlier pieces cover its slice. */
    public List<ModelSpan> spans(long round) {
        return IntStream.range(0, bounds.length - 1)
                .mapToObj(slice -> span(slice, round))
                .toList();
    }

    private ModelSpan span(int slice, long round) {
        int pieces = count.applyAsInt(round);
        ModelSpan fragment = piece(new ModelSpan(bounds[slice], bounds[slice + 1]), pieces, round);
        return piece(fragment, turns.applyAsInt(round), Math.floorDiv(round, pieces));
    }

    private static ModelSpan piece(ModelSpan whole, int pieces, long number) {
        long length = whole.length();
        long size = (length - 1) / pieces + 1;
        long from = Math.floorMod(number, pieces) * size;
        return new ModelSpan(whole.from() + Math.min(length, from), whole.from() + Math.min(length, from + size));
    }

    /** The slice that has a coordinate. */
    public int sliceOf(long coordinate) {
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
    public Compressor compressor(ModelSpan range, LongFunction<Compressor> inner) {
        int slice = sliceOf(range.from());
        return new FragmentCompressor(
                round -> span(slice, round).within(range),
                inner,
                worker -> round -> senders.includes(worker, round, pieces(round)));
    }
}
