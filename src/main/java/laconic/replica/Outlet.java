package laconic.replica;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import laconic.compress.Payload;
import laconic.compress.Wire;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.math.Randomness;

/**
 * The writer's replica in log mode: applies each increment at once, and retains recent increments to resend to lagging readers. The
 * retained increments together have fewer bits than the whole state.
 */
public final class Outlet extends WritingReplica {

    /**
     * An increment that is retained for resending.
     *
     * @param bits the increment's size, stored here because reading it from the increment would miss the cache
     * @param theoryBits the increment's size as the papers count it
     */
    private record Retained(Increment increment, long bits, double theoryBits) {}

    /** With {@link AppliedIncrements}, the heap has only so many increments. */
    private static final int RETAINED_BESIDE_HISTORY = 4;

    private final ArrayDeque<Retained> log = new ArrayDeque<>();
    private final int minRetained;
    private long logBits;
    /** Null for none. */
    private AppliedIncrements older;

    private CatchUp.Replay replayed;

    /**
     * @param copy the index of the stream's copy, or the peer's number
     * @param n the number of workers or peers
     * @param minRetained the least number of increments to retain for resending, ≥ 1
     */
    public Outlet(Stream stream, int copy, int n, Randomness randomness, Wire wire, int minRetained) {
        super(stream, copy, n, randomness, wire, stream.retainsBefore());
        this.minRetained = minRetained;
    }

    @Override
    Payload append(long round, Payload payload) {
        return append(new Increment(round, payload.bytes()), payload);
    }

    /** Repeats an increment that an earlier server has written. */
    public void append(Increment increment) throws DecodeException {
        append(increment, decode(increment));
    }

    @Override
    public boolean hasWritten(long round) {
        return !log.isEmpty() && log.getLast().increment().round() == round;
    }

    private Payload append(Increment increment, Payload payload) {
        fold(increment, payload);
        retain(increment, payload);
        while (log.size() > minRetained && logBits > snapshotBits()) {
            logBits -= log.removeFirst().bits();
        }
        return payload;
    }

    private void retain(Increment increment, Payload payload) {
        Retained retained = new Retained(increment, increment.bits(), payload.theoryBits());
        log.addLast(retained);
        logBits += retained.bits();
    }

    /** Continues from a reader's copy. With fragments, a reader that lacks the newest increment then needs no whole state. */
    public void takeOver(Replica reader) {
        copy(reader);
        Increment newest = reader.newestFragment();
        try {
            if (newest != null) {
                retain(newest, decode(newest));
            }
        } catch (DecodeException e) {
            throw new IllegalStateException("a replica has applied a bad increment: " + e.getMessage(), e);
        }
    }

    /** Takes older increments from a reader on this node. */
    public void replayFrom(AppliedIncrements applied) {
        older = applied;
    }

    /** The oldest version from which the retained increments lead to the present one. */
    public long oldestVersion() {
        return version() - log.size();
    }

    /** Drops the retained increments up to a version, which no reader will request any more, and those that {@link #older} has. */
    public void forget(long version) {
        while (log.size() > version() - version || older != null && log.size() > RETAINED_BESIDE_HISTORY) {
            logBits -= log.removeFirst().bits();
            replayed = null;
        }
    }

    /** Gives the state another version, and drops all retained increments. */
    @Override
    public void renumber(long version) {
        super.renumber(version);
        log.clear();
        logBits = 0;
        replayed = null;
    }

    /**
     * What a reader at version {@code have} lacks; {@code have} below 0 means that it has no state. Readers at the same version get the
     * same object.
     */
    public CatchUp since(long have) {
        if (have < oldestVersion() && bitsSince(have) < snapshotBits()) {
            List<Increment> increments = new ArrayList<>(older.between(have, oldestVersion()));
            log.forEach(each -> increments.add(each.increment()));
            return new CatchUp.Replay(have, increments);
        }
        if (have < 0 || version() - have > log.size()) {
            return sharedSnapshot();
        }
        CatchUp.Replay replay = replay(have);
        return replay.increments().size() > 1 && replay.bits() >= snapshotBits() ? sharedSnapshot() : replay;
    }

    /** The size of {@link #since} for a version below {@link #oldestVersion}. */
    public long bitsSince(long have) {
        long bits = older == null ? -1 : older.bits(have, oldestVersion());
        return bits < 0 ? snapshotBits() : Math.min(bits + logBits, snapshotBits());
    }

    /**
     * The increments after version {@code have}; readers at the same version get the same object.
     *
     * @throws IllegalStateException if one of them is no longer retained
     */
    public CatchUp.Replay replay(long have) {
        if (replayed == null || replayed.from() != have || replayed.version() != version()) {
            replayed = collect(have);
        }
        return replayed;
    }

    private CatchUp.Replay collect(long have) {
        int missing = (int) (version() - have);
        if (missing > log.size()) {
            throw new IllegalStateException(stream() + " keeps " + log.size() + " increments up to version " + version()
                    + "; those after version " + have + " were asked for");
        }
        Increment[] increments = new Increment[missing];
        Iterator<Retained> newestFirst = log.descendingIterator();
        for (int k = missing - 1; k >= 0; k--) {
            increments[k] = newestFirst.next().increment();
        }
        return new CatchUp.Replay(have, List.of(increments));
    }

    /** Bits that the papers count for the {@code newest} increments, as far as they are retained. */
    public double theoryBits(int newest) {
        return log.stream()
                .skip(Math.max(0, log.size() - newest))
                .mapToDouble(Retained::theoryBits)
                .reduce(0, Double::sum);
    }

    /** Also saves the increments retained for lagging readers. */
    @Override
    public void save(StateWriter out) {
        super.save(out);
        out.count(log.size());
        log.forEach(retained -> retained.increment().save(out));
    }

    @Override
    public void load(StateReader in) throws DecodeException {
        super.load(in);
        log.clear();
        logBits = 0;
        for (int left = in.length(2); left > 0; left--) {
            Increment increment = Increment.load(in);
            retain(increment, decode(increment));
        }
        if (log.size() > version()) {
            throw new DecodeException(stream() + " keeps " + log.size() + " increments at version " + version());
        }
        replayed = null;
    }
}
