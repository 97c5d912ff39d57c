package laconic.replica;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import laconic.math.Span;

/** The arrays that a node's {@link Twins} have given up. Without them, each round would leave a fragment of garbage. */
public final class SpareArrays {

    /** @param stale where the array differs from the state of the twins that have given it up */
    private record Spare(float[] array, Span stale) {}

    private final int reserved;

    /** The oldest first. */
    private final SequencedMap<Twins, Spare> spares = new LinkedHashMap<>();

    /** @param reserved so many of the newest arrays wait for their twins, whose next fragment may be in the same range */
    public SpareArrays(int reserved) {
        this.reserved = reserved;
    }

    synchronized void put(Twins of, float[] array, Span stale) {
        spares.putLast(of, new Spare(array, stale));
    }

    /** The twins' state has changed in an unknown place. */
    synchronized void spoil(Twins of) {
        spares.computeIfPresent(of, (_, spare) -> new Spare(spare.array, Span.all(spare.array.length)));
    }

    /** A copy of the first entries of the twins' state. */
    float[] copy(Twins of, float[] state, int length) {
        Spare spare = take(of, length);
        System.arraycopy(state, spare.stale.from(), spare.array, spare.stale.from(), spare.stale.length());
        return spare.array;
    }

    private Spare take(Twins of, int length) {
        synchronized (this) {
            if (spares.containsKey(of)) {
                return spares.remove(of);
            }
            Twins other = spares.entrySet().stream()
                    .limit(Math.max(0, spares.size() - reserved))
                    .filter(each -> each.getValue().array.length == length)
                    .map(Map.Entry::getKey)
                    .findFirst()
                    .orElse(null);
            if (other != null) {
                return new Spare(spares.remove(other).array, Span.all(length));
            }
        }
        return new Spare(new float[length], Span.all(length));
    }

    synchronized void forget(Twins of) {
        spares.remove(of);
    }
}
