package laconic.node.server;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongBiFunction;
import laconic.coding.DecodeException;
import laconic.coding.StateReader;
import laconic.coding.StateWriter;
import laconic.math.Purpose;
import laconic.math.Vectors;
import laconic.method.ServerMethod;
import laconic.node.Plan;
import laconic.replica.Increment;
import laconic.replica.Outlet;
import laconic.replica.Reader;
import laconic.replica.Replica;
import laconic.replica.Stream;
import laconic.replica.Writer;

/** The server's ends of a method's streams, the vectors that it alone holds, and this round's coins. */
public final class ServerStreams implements ServerMethod.ServerEnds {

    /** The stream of a model that is sent whole. */
    private static final String MODEL = "x";

    private final Plan plan;
    private final List<Stream> streams;
    private final Replica[][] copies;
    private final List<double[]> vectors = new ArrayList<>();
    /** The vectors that are the model, with the index of the stream that shows each. */
    private final List<Map.Entry<double[], Integer>> models = new ArrayList<>();

    private final long[] versionsBeforeClose;
    private int coins;

    public ServerStreams(Plan plan, List<Stream> streams) {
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

    /** Writes all copies and vectors to a kept state, between two rounds. */
    void save(StateWriter out) {
        for (Replica[] each : copies) {
            for (Replica copy : each) {
                copy.save(out);
            }
        }
        vectors.forEach(out::vector);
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
        for (double[] vector : vectors) {
            in.vector(vector);
        }
    }

    /** One copy of a model that is sent whole was there for all workers. */
    private static void loadShared(StateReader in, Replica[] copies) throws DecodeException {
        copies[0].load(in);
        StateWriter shared = new StateWriter();
        copies[0].save(shared);
        for (int c = 1; c < copies.length; c++) {
            copies[c].load(new StateReader(shared.saved()));
        }
    }

    /** Takes a worker's replicas as all copies of the downlink streams, and as the model. */
    public void adopt(List<Replica> replicas) {
        for (int s = 0; s < copies.length; s++) {
            for (Replica copy : copies[s]) {
                if (copy instanceof Outlet) {
                    copy.copy(replicas.get(s));
                }
            }
        }
        for (Map.Entry<double[], Integer> model : models) {
            if (replicas.get(model.getValue()).version() > 0) {
                Vectors.copy(replicas.get(model.getValue()).now(), model.getKey());
            }
        }
    }

    /** Ranges drop what no worker needs any more: the round's uplinks, and the increments that all readers have. */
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

    /** The sum over the copies of a downlink stream; 0 for an uplink. */
    private long versions(int s) {
        long sum = 0;
        for (int c = 0; c < copies[s].length && copies[s][c] instanceof Outlet; c++) {
            sum += copies[s][c].version();
        }
        return sum;
    }

    /** The method is about to close a round. */
    void closes() {
        for (int s = 0; s < copies.length; s++) {
            versionsBeforeClose[s] = versions(s);
        }
    }

    /**
     * Bytes of {@link #saveResult}; the most that there is where the result cannot stand for the uplinks. It can if the server keeps no
     * memories of workers, and has written at most one increment to each broadcast.
     */
    long resultBytes() {
        long bytes = vectors.stream().mapToLong(vector -> 8L * vector.length).sum();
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
        vectors.forEach(out::vector);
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

    List<Stream> streams() {
        return streams;
    }

    /** The copy of stream {@code s} that a worker shares. */
    public Replica shared(int s, int worker) {
        return copies[s][streams.get(s).copyOf(worker)];
    }

    /** How many vectors the method has taken for the server alone. */
    public int vectorCount() {
        return vectors.size();
    }

    /** How the coins of this round fell. */
    public int coins() {
        return coins;
    }

    /** A new round has coins of its own. */
    public void clearCoins() {
        coins = 0;
    }

    @Override
    public Writer down(Stream stream, int copy) {
        return (Outlet) copies[streams.indexOf(stream)][copy];
    }

    @Override
    public Reader up(Stream stream, int worker) {
        return copies[streams.indexOf(stream)][worker];
    }

    @Override
    public double[] vector(double[] start) {
        double[] vector = start.clone();
        vectors.add(vector);
        return vector;
    }

    @Override
    public double[] model(double[] start, Stream shownBy) {
        double[] model = vector(start);
        models.add(Map.entry(model, streams.indexOf(shownBy)));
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

    /** A coin among those that a downlink carries. */
    static int bit(Purpose coin) {
        return switch (coin) {
            case COIN -> 1;
            case SECOND_COIN -> 2;
            default -> throw new IllegalArgumentException(coin + " is no coin");
        };
    }
}
