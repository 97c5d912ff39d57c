package laconic.replica;

import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import laconic.math.Span;

/**
 * Remembers what the spans of earlier increments add to a replica's digest. A fragment has the same span in every turn, so its old values
 * need not be hashed again.
 */
final class SpanDigests {

    private record Known(Span span, long digest) {}

    /** By their first coordinates. The spans do not overlap. */
    private final TreeMap<Integer, Known> known = new TreeMap<>();

    /** Records a span's digest after a change, and forgets the spans that overlap it. */
    void put(Span span, long digest) {
        Map.Entry<Integer, Known> before = known.lowerEntry(span.from());
        int from = before != null && before.getValue().span.to() > span.from() ? before.getKey() : span.from();
        known.subMap(from, span.to()).clear();
        known.put(span.from(), new Known(span, digest));
    }

    OptionalLong get(Span span) {
        Known found = known.get(span.from());
        return found != null && found.span.equals(span) ? OptionalLong.of(found.digest) : OptionalLong.empty();
    }

    void clear() {
        known.clear();
    }
}
