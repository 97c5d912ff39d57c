package laconic.replica;

import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.function.Consumer;
import laconic.compress.FragmentCompressor;
import laconic.compress.Payload;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.Ring;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.math.Draw;
import laconic.math.ParallelPasses;
import laconic.math.Randomness;
import laconic.math.Span;
import laconic.math.StateVector;
import laconic.math.Vectors;

/**
 * One node's copy of a vector that several nodes hold. It has the vector's state and its version, and for some streams also the state
 * before the newest increment.
 *
 * <p>Only decoded increments change the state. Every holder applies the same function to the same bytes. So copies with equal versions
 * have equal bits, and {@link #digest} checks that.
 */
public class Replica implements Reader {

    private static final int VERSIONS_PER_RECOUNT = 256;

    private final Stream stream;
    private final Randomness randomness;
    private final int address;
    private final StateVector state;
    /** The state's array; null if the state is packed. */
    private final double[] now;
    /** Null unless the state is packed. */
    private final PackedDigest packedDigest;

    private final DenseDigest denseDigest = new DenseDigest();
    /** Whether the state before the newest increment is needed. */
    private final boolean retainsBefore;

    private final boolean rounds;
    private final EarlierValues earlier = new EarlierValues();

    private Payload newest;
    private Increment newestIncrement;
    private long version;
    private long digest;
    private boolean digestKnown;

    /** Null unless the increments are kept. */
    private AppliedIncrements applied;

    /** Null unless another replica on this node shares the state. */
    Twins twins;

    /** Runs before the state next changes; null for nothing. */
    private Runnable recall;

    /** Whether the state may differ from the writer's state of this version. */
    private boolean suspect;

    /** The last result of {@link #sharedSnapshot}, which all readers that lack the state share. */
    private WeakReference<CatchUp.Snapshot> shared = new WeakReference<>(null);

    /**
     * Creates a replica at version 0.
     *
     * @param address the writer's address for random choices, {@link Stream#address}
     */
    public Replica(Stream stream, int address, Randomness randomness) {
        this(stream, address, randomness, stream.retainsBefore());
    }

    Replica(Stream stream, int address, Randomness randomness, boolean retainsBefore) {
        this.stream = stream;
        this.address = address;
        this.randomness = randomness;
        this.retainsBefore = retainsBefore;
        rounds = stream.fold() instanceof Fold.Rounded;
        now = stream.isPacked() ? null : stream.start();
        state = now != null
                ? StateVector.of(now)
                : stream.isRange() ? StateVector.empty(stream.width()) : StateVector.packedZeros(stream.width());
        packedDigest = now == null ? new PackedDigest(state) : null;
    }

    @Override
    public final double[] now() {
        return state.doubles();
    }

    @Override
    public final StateVector state() {
        return state;
    }

    /** Keeps the increments from now on. */
    public final AppliedIncrements keepIncrements(Ring ring) {
        applied = applied == null ? new AppliedIncrements(ring) : applied;
        return applied;
    }

    /** Lets another thread read a borrowed {@link #save}. The action must end that reading, and runs before the state next changes. */
    public final void lend(Runnable action) {
        recall = action;
        if (retainsBefore) { // Even reading such a state changes it.
            beforeChange();
        }
    }

    private void beforeChange() {
        if (recall != null) {
            recall.run();
            recall = null;
        }
    }

    /** A suspect replica accepts no increments, but a snapshot of any version. */
    public final void setSuspect(boolean whether) {
        suspect = whether;
    }

    public final boolean isSuspect() {
        return suspect;
    }

    @Override
    public final void before(Consumer<double[]> consumer) {
        if (!retainsBefore) {
            throw new IllegalStateException(stream + " does not keep the state before the newest increment");
        }
        earlier.show(now, consumer);
    }

    @Override
    public final Payload newest() {
        return newest;
    }

    /** The number of increments that have been applied. */
    public final long version() {
        return version;
    }

    public final Stream stream() {
        return stream;
    }

    /** The digest of the state at the present version; 0 for a stream without state. */
    public final long digest() {
        if (stream.mode() == Stream.Mode.MESSAGE) {
            return 0;
        }
        if (!digestKnown) {
            digest = now == null ? packedDigest.after(Span.all(state.length())) : Vectors.digest(now);
            digestKnown = true;
        }
        return digest;
    }

    /** Decodes an increment, and checks that its bytes fit the stream. */
    public final Payload decode(Increment increment) throws DecodeException {
        boolean mayBeEmpty = stream.way() == Stream.Way.UP || stream.compressor() instanceof FragmentCompressor;
        return increment.bits() == 0 && mayBeEmpty
                ? Payload.nothing(stream.width(), draw(increment.round()))
                : Payload.decode(increment.bytes(), stream.width(), draw(increment.round()));
    }

    /** The random choices of a round's increment. */
    final Draw draw(long round) {
        Draw draw = randomness.draw(stream.purpose(), address, round);
        return stream.isRange() ? draw.part(stream.range()) : draw;
    }

    /** Applies the next increment. */
    public final void fold(Increment increment, Payload payload) {
        if (stream.mode() != Stream.Mode.MESSAGE) {
            boolean asked = retainsBefore || digestKnown;
            int[] touched = asked && stream.fold().adds() ? payload.touched() : null;
            if (retainsBefore) {
                earlier.save(now, touched);
            }
            if (payload.bits() > 0) { // An empty payload leaves the state as it is, even if the fold replaces.
                beforeChange();
                move(increment, payload, touched);
            }
            if (applied != null) {
                applied.add(version, increment);
            }
            version++;
            if (twins != null) {
                twins.rejoinIfEqual(this);
            }
        }
        newest = payload;
        newestIncrement = increment;
        if (stream.way() == Stream.Way.DOWN) {
            release();
        }
    }

    /**
     * Frees a range's newest increment after the method has read it, unless the increment belongs to the state. A fragment's few bytes
     * stay, for {@link Outlet#takeOver}.
     */
    public final void release() {
        if (stream.isRange()
                && !retainsBefore
                && (stream.way() == Stream.Way.DOWN || stream.mode() == Stream.Mode.MESSAGE)) {
            newest = null;
            newestIncrement = stream.way() == Stream.Way.DOWN ? newestFragment() : null;
        }
    }

    /** The increment that has led to this version; null if that is unknown, or if the stream has no fragments. */
    final Increment newestFragment() {
        return stream.compressor() instanceof FragmentCompressor ? newestIncrement : null;
    }

    /**
     * Changes the state, and its digest if that is known. A sparse increment updates the digest without reading the other coordinates.
     * Every 256th version computes it from the whole vector, at all holders alike: this detects a bit that flipped elsewhere.
     *
     * @param touched the coordinates that may change; null for all
     */
    private void move(Increment increment, Payload payload, int[] touched) {
        boolean anew = (version + 1) % VERSIONS_PER_RECOUNT == 0;
        Fold fold = stream.fold() instanceof Fold.Rounded rounded ? rounded.add() : stream.fold();
        if (now == null) {
            movePacked(increment, payload, ((Fold.Add) fold).rate().applyAsDouble(version));
            return;
        }
        if (digestKnown && fold instanceof Fold.Add add) {
            double rate = add.rate().applyAsDouble(version);
            if (touched != null && !anew && !rounds) {
                digest += payload.move(now, rate);
                denseDigest.forget();
                return;
            }
            if (touched == null && payload.hasParts()) {
                digest = denseDigest.afterAdding(now, payload, rate, rounds);
                return;
            }
        }
        stream.fold().move(now, payload, version);
        forgetDigest();
    }

    private void movePacked(Increment increment, Payload payload, double rate) {
        Span span = payload.span();
        if (span.isEmpty()) {
            return;
        }
        if (twins != null && twins.beforeAdding(this, increment, span)) {
            takeDigest(twins.server());
            return;
        }
        ParallelPasses.Pass add = (from, to) -> payload.addTo(state.floats(), from, rate, from, to);
        if (!payload.hasParts()) {
            double[] sum = state.copy();
            payload.addTo(sum, rate);
            state.set(StateVector.of(sum));
            digest = digestKnown ? packedDigest.after(span) : digest;
        } else if (digestKnown) {
            digest = packedDigest.after(span, add);
        } else {
            ParallelPasses.inBlocks(span, add);
        }
    }

    /** @param equal has this packed state */
    private void takeDigest(Replica equal) {
        digestKnown = equal.digestKnown;
        digest = equal.digest;
        packedDigest.copy(equal.packedDigest);
    }

    /** Computes no digest. */
    final boolean isKnownToEqual(Replica other) {
        return version == other.version && digestKnown && other.digestKnown && digest == other.digest && !suspect;
    }

    private void forgetDigest() {
        digestKnown = false;
        denseDigest.forget();
    }

    /** The whole state, for a reader that has none. */
    public final CatchUp.Snapshot snapshot() {
        if (!retainsBefore) {
            return new CatchUp.Snapshot(version, state.copy(), null, rounds && fitsFloat32());
        }
        double[] values = new double[now.length];
        before(held -> Vectors.copy(held, values));
        return new CatchUp.Snapshot(version, values, newestIncrement);
    }

    /** Whether float32 holds every coordinate exactly. Coordinates of a float64 start may not fit until they change. */
    private boolean fitsFloat32() {
        return now == null || Arrays.stream(now).allMatch(value -> value == (float) value);
    }

    /** Like {@link #snapshot}, but reuses the copy of this version while a message still refers to it. */
    public final CatchUp.Snapshot sharedSnapshot() {
        CatchUp.Snapshot snapshot = shared.get();
        if (snapshot == null || snapshot.version() != version) {
            snapshot = snapshot();
            shared = new WeakReference<>(snapshot);
        }
        return snapshot;
    }

    /** Bits of {@link #snapshot}. */
    public final long snapshotBits() {
        long newestBits = retainsBefore && newestIncrement != null ? newestIncrement.bits() : 0;
        return (rounds ? 32L : 64L) * state.length() + newestBits;
    }

    /**
     * Brings this copy to the version that the writer offers. It skips increments that it already has.
     *
     * @param changing gets each increment just before it is applied, and null before the state is replaced
     * @return false if increments between the two versions are missing; nothing has changed then
     * @throws DecodeException if the stream's encoder does not write such an increment, or the state has another length
     */
    public final boolean accept(CatchUp catchUp, Consumer<Payload> changing) throws DecodeException {
        boolean fits = beginAccepting(catchUp, changing);
        state.finishChange();
        return fits;
    }

    /** Like {@link #accept}, but the last increment and its version wait for the state's {@link StateVector#finishChange}. */
    public final boolean beginAccepting(CatchUp catchUp, Consumer<Payload> changing) throws DecodeException {
        return switch (catchUp) {
            case CatchUp.Snapshot snapshot -> {
                if (snapshot.version() > version || suspect) {
                    changing.accept(null);
                    restore(snapshot);
                }
                yield true;
            }
            case CatchUp.Replay replay -> beginReplay(replay, changing);
        };
    }

    private boolean beginReplay(CatchUp.Replay replay, Consumer<Payload> changing) throws DecodeException {
        if (replay.from() > version || suspect) {
            return false;
        }
        for (int k = (int) (version - replay.from()); k < replay.increments().size(); k++) {
            Increment increment = replay.increments().get(k);
            state.finishChange();
            Payload payload = decode(increment);
            changing.accept(payload);
            state.postpone(() -> fold(increment, payload));
        }
        return true;
    }

    public void save(StateWriter out) {
        out.count(version);
        if (retainsBefore && newestIncrement != null) {
            out.vector(now.length, () -> snapshot().state()).flag(true);
            newestIncrement.save(out);
        } else {
            out.state(state).flag(false);
        }
    }

    public void load(StateReader in) throws DecodeException {
        long saved = in.count();
        beforeReplacing();
        in.state(state);
        if (now != null) {
            check(now);
        }
        Increment last = in.flag() ? Increment.load(in) : null;
        goOnAt(saved, last, last == null ? null : decode(last));
    }

    /** Checks that a vector can be a state of this stream. */
    public final void check(double[] values) throws DecodeException {
        if (values.length != state.length() || !Vectors.finite(values)) {
            throw new DecodeException(
                    stream + ": a snapshot must hold " + state.length() + " finite numbers, got " + values.length);
        }
    }

    /** Gives the state another version. All holders do this together, when a new epoch begins. */
    public void renumber(long version) {
        this.version = version;
        shared.clear();
    }

    /** Replaces the state by one that has been {@link #check checked}, whatever version this copy had. */
    public final void take(CatchUp.Snapshot snapshot) {
        replace(snapshot.state());
        renumber(snapshot.version());
    }

    /** Lets the caller overwrite entries of the state. Call it anew before each change. */
    public final StateVector overwrite() {
        beforeReplacing();
        return state;
    }

    /** Replaces the state, whatever version this copy had. */
    public final void restore(CatchUp.Snapshot snapshot) throws DecodeException {
        check(snapshot.state());
        Payload payload = snapshot.newest() == null ? null : decode(snapshot.newest());
        replace(snapshot.state());
        goOnAt(snapshot.version(), snapshot.newest(), payload);
    }

    /** @param last the increment that the state still lacks at that version; null for none */
    private void goOnAt(long next, Increment last, Payload payload) {
        version = next;
        if (last != null) {
            version--;
            fold(last, payload);
        }
    }

    /** Takes the state and version of another copy of this stream. */
    public final void copy(Replica other) {
        if (!other.retainsBefore) {
            beforeReplacing();
            if (twins != null && twins == other.twins) {
                state.share(other.state);
                takeDigest(other);
            } else {
                state.set(other.state);
            }
            version = other.version;
            return;
        }
        try {
            restore(other.snapshot());
        } catch (DecodeException e) {
            throw new IllegalStateException("a replica cannot be copied: " + e.getMessage(), e);
        }
    }

    /** Returns to version 0. */
    public final void restart() {
        replace(stream.start());
        version = 0;
    }

    private void replace(double[] values) {
        beforeReplacing();
        state.set(StateVector.of(values));
    }

    private void beforeReplacing() {
        beforeChange();
        if (twins != null) {
            twins.beforeOtherChange();
        }
        if (applied != null) {
            applied.clear();
        }
        suspect = false;
        shared.clear();
        earlier.clear();
        newest = null;
        newestIncrement = null;
        forgetDigest();
    }
}
