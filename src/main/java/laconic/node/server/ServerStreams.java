package laconic.node.server;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongBiFunction;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.math.Purpose;
import laconic.math.StateVector;
import laconic.math.Vectors;
import laconic.method.ServerMethod;
import laconic.method.SharedScratch;
import laconic.node.Plan;
import laconic.replica.Increment;
import laconic.replica.Outlet;
import laconic.replica.Reader;
import laconic.replica.Replica;
import laconic.replica.Stream;
import laconic.replica.Writer;

/** Holds the server's state of a method: the replicas of all streams, the server's private vectors, and this round's coin tosses. */
public final class ServerStreams implements ServerMethod.ServerEnds {

    /** The stream of a model that is sent whole. */
    private static final String MODEL = "x";

    private final Plan plan;
    final List<Stream> streams;
    private final Replica[][] copies;
    private final List<StateVector> vectors = new ArrayList<>();
    /** The vectors that make up the model, each with the index of the stream that broadcasts it. */
    private final List<Map.Entry<double[], Integer>> models = new ArrayList<>();

    private final long[] versionsBeforeClose;
    private final ServerMethod.Scratch scratchOfRanges;
    private int coins;

    public ServerStreams(Plan plan, List<Stream> streams) {
        this(plan, streams, new SharedScratch());
    }

    ServerStreams(Plan plan, List<Stream> streams, ServerMethod.Scratch scratchOfRanges) {
        this.scratchOfRanges = scratchOfRanges;
        this.plan = plan;
        this.streams = streams;
        copies = new Replica[streams.size()][];
        versionsBeforeClose = new long[streams.size()];
        for (int s = 0; s < copies.length; s++) {
            Stream stream = streams.get(s);
            copies[s] = new Replica[stream.copies()];
            for (int c = 0; c < stream.copies(); c++) {
                copies[s][c] = stream.way() == Stream.Way.DOWN
                        ? new Outlet(stream, c, plan.n(), plan.randomness(), plan.wire(), 1)
                        : new Replica(stream, stream.address(c, plan.n()), plan.randomness());
            }
        }
    }

    /** Writes all replicas and vectors to a checkpoint. Call it between two rounds. */
    void save(StateWriter out) {
        for (Replica[] each : copies) {
            for (Replica copy : each) {
                copy.save(out);
            }
        }
        vectors.forEach(out::state);
    }

    void load(StateReader in) throws DecodeException {
        for (Replica[] each : copies) {
            if (in.isBefore(3) && each.length > 1 && each[0].stream().name().equals(MODEL)) {
                loadShared(in, each);
                continue;
            }
            for (Replica copy : each) {
                copy.load(in);
            }
        }
        loadVectors(in);
    }

    private void loadVectors(StateReader in) throws DecodeException {
        for (StateVector vector : vectors) {
            in.state(vector);
        }
    }

    /** Formats before 3 store one replica for all workers if the model is sent whole. */
    private static void loadShared(StateReader in, Replica[] copies) throws DecodeException {
        copies[0].load(in);
        StateWriter shared = new StateWriter();
        copies[0].save(shared);
        for (int c = 1; c < copies.length; c++) {
            copies[c].load(new StateReader(shared.saved()));
        }
    }

    /** Copies a worker's replicas into all replicas of the downlink streams, and into the model. */
    public void adopt(List<Replica> replicas) {
        for (int s = 0; s < copies.length; s++) {
            for (Replica copy : copies[s]) {
                if (copy instanceof Outlet outlet) {
                    outlet.takeOver(replicas.get(s));
                }
            }
        }
        for (Map.Entry<double[], Integer> model : models) {
            if (replicas.get(model.getValue()).version() > 0) {
                Vectors.copy(replicas.get(model.getValue()).now(), model.getKey());
            }
        }
    }

    /** Frees what the streams of ranges no longer need: the round's uplinks, and the increments that all readers have. */
    void release(ToLongBiFunction<Integer, Integer> acknowledged) {
        for (int s = 0; s < copies.length && streams.get(s).isRange(); s++) {
            for (int c = 0; c < copies[s].length; c++) {
                copies[s][c].release();
                if (copies[s][c] instanceof Outlet outlet) {
                    long known = outlet.version();
                    for (int worker = c; worker < plan.n(); worker += copies[s].length) {
                        known = Math.min(known, acknowledged.applyAsLong(s, worker));
                    }
                    outlet.forget(known);
                }
            }
        }
    }

    /** The sum of the versions of a downlink stream's replicas; 0 for an uplink stream. */
    private long versions(int s) {
        long sum = 0;
        for (int c = 0; c < copies[s].length && copies[s][c] instanceof Outlet; c++) {
            sum += copies[s][c].version();
        }
        return sum;
    }

    /** Records the versions before the method closes a round. */
    void beforeClose() {
        Arrays.setAll(versionsBeforeClose, this::versions);
    }

    /**
     * The size of {@link #saveResult}; {@link Long#MAX_VALUE} if the result cannot replace the uplinks in the log. It can if the server has
     * no memories of workers, and has written at most one increment to each broadcast.
     */
    long resultBytes() {
        long bytes = vectors.stream()
                .mapToLong(vector -> (long) vector.entryBytes() * vector.length())
                .sum();
        for (int s = 0; s < copies.length; s++) {
            long written = versions(s) - versionsBeforeClose[s];
            if (streams.get(s).mode() == Stream.Mode.COMMIT || written > (copies[s].length > 1 ? 0 : 1)) {
                return Long.MAX_VALUE;
            }
            bytes += written == 0
                    ? 0
                    : ((Outlet) copies[s][0]).replay(versionsBeforeClose[s]).bits() / Byte.SIZE;
        }
        return bytes;
    }

    /** Writes what closing the round has changed. */
    void saveResult(StateWriter out) {
        vectors.forEach(out::state);
        for (int s = 0; s < copies.length; s++) {
            boolean written = versions(s) > versionsBeforeClose[s];
            out.flag(written);
            if (written) {
                ((Outlet) copies[s][0])
                        .replay(versionsBeforeClose[s])
                        .increments()
                        .get(0)
                        .save(out);
            }
        }
    }

    void loadResult(StateReader in) throws DecodeException {
        loadVectors(in);
        for (Replica[] each : copies) {
            if (in.flag()) {
                if (!(each[0] instanceof Outlet outlet)) {
                    throw new DecodeException("an increment of the server for " + each[0].stream());
                }
                outlet.append(Increment.load(in));
            }
        }
    }

    /** The copy of stream {@code s} that a worker shares. */
    public Replica shared(int s, int worker) {
        return copies[s][streams.get(s).copyOf(worker)];
    }

    /** The server's private vectors themselves, in the order in which the method has made them. */
    public List<StateVector> vectors() {
        return vectors;
    }

    /** This round's coin tosses, one bit each. */
    public int coins() {
        return coins;
    }

    public void clearCoins() {
        coins = 0;
    }

    @Override
    public Writer down(Stream stream, int copy) {
        return (Outlet) copies[stream.indexIn(streams)][copy];
    }

    @Override
    public Reader up(Stream stream, int worker) {
        return copies[stream.indexIn(streams)][worker];
    }

    @Override
    public double[] vector(double[] start) {
        return own(start.clone());
    }

    @Override
    public double[] zeros(int length) {
        return own(new double[length]);
    }

    @Override
    public StateVector packedZeros(int length) {
        vectors.add(streams.getFirst().isRange() ? StateVector.empty(length) : StateVector.packedZeros(length));
        return vectors.getLast();
    }

    @Override
    public ServerMethod.Scratch scratchOfRanges() {
        return scratchOfRanges;
    }

    private double[] own(double[] vector) {
        vectors.add(StateVector.of(vector));
        return vector;
    }

    @Override
    public double[] model(double[] start, Stream shownBy) {
        double[] model = vector(start);
        models.add(Map.entry(model, shownBy.indexIn(streams)));
        return model;
    }

    @Override
    public boolean toss(Purpose coin, long round, double probability) {
        boolean heads = plan.randomness().coin(coin, round, probability);
        if (heads) {
            coins |= bit(coin);
        }
        return heads;
    }

    /** The coin's bit in a downlink. */
    static int bit(Purpose coin) {
        return switch (coin) {
            case COIN -> 1;
            case SECOND_COIN -> 2;
            default -> throw new IllegalArgumentException(coin + " is no coin");
        };
    }
}
