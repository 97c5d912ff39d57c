package laconic.process.calibration;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToDoubleFunction;
import laconic.compress.Compressor;
import laconic.compress.Payload;
import laconic.compress.Wire;
import laconic.math.Draw;
import laconic.node.Report;

/**
 * Times a run's first exchanges to choose local steps and compression, and acts as the compressor for the current {@link AutomaticChoice}.
 * Each JVM has one. Worker 0's JVM measures, and the others follow. Messages are self-describing, so JVMs may switch in different rounds.
 *
 * <p>The ratio grows until exchanges take clearly longer. Then the smallest messages are measured again, with JIT-compiled code. These
 * rounds train as usual: what is not sent stays in the workers' models. The loops are at most one step ahead meanwhile. So they report
 * together, and an oversized message costs time but does not raise the loss.
 */
public final class Calibration implements Compressor.Contractive {

    /** Measured rounds for each ratio. One more round precedes them, in which the other workers receive the ratio. */
    private static final int ROUNDS = 3;

    private static final int GROWTH = 4;
    private static final int BYTES = Integer.BYTES + Double.BYTES + 1;

    /** Decoding and adding an entry at all its readers takes about twice as long as encoding it. */
    private static final int WORK_PER_ENCODING = 3;

    private enum Phase {
        GROWING,
        SMALLEST,
        DENSE,
        CHOSEN
    }

    /** Medians over the rounds of one ratio, in seconds. */
    private record Measured(double ratio, double exchange, double encoding) {}

    private final AtomicLong encodingNanos = new AtomicLong();
    private final List<Measured> rounds = new ArrayList<>();
    private volatile AutomaticChoice choice = AutomaticChoice.FIRST;
    private Phase phase = Phase.GROWING;
    private double trainSeconds;
    private long trainSteps;
    private double quickest = Double.POSITIVE_INFINITY;
    private Measured largest;
    private double fixed;
    private double perBit;
    /** Where the choice is stored; null for nowhere. */
    private Path file;

    public AutomaticChoice choice() {
        return choice;
    }

    public synchronized boolean hasChosen() {
        return phase == Phase.CHOSEN;
    }

    /**
     * Records a round of worker 0.
     *
     * @param seconds the time of the round's steps
     * @param exchange seconds from the worker's report until the next model arrived
     * @return the text of a {@link Report.Script.Kind#CHOICE} if this round decided the choice; else null
     */
    public synchronized String recordRound(int steps, double seconds, double exchange) {
        if (phase == Phase.CHOSEN) {
            return null;
        }
        rounds.add(new Measured(choice.ratio(), exchange, encodingNanos.getAndSet(0) / 1e9));
        if (quickest < Double.POSITIVE_INFINITY || rounds.size() > 1) { // The first step loads libraries.
            trainSteps += steps;
            trainSeconds += seconds;
        }
        if (phase == Phase.DENSE && !suitsDense(trainSeconds / trainSteps, exchange)) {
            return choose(trainSeconds / trainSteps, exchange); // Further such rounds would hold up the loops.
        }
        if (rounds.size() <= ROUNDS || trainSteps == 0) {
            return null;
        }
        Measured median = new Measured(choice.ratio(), median(Measured::exchange), median(Measured::encoding));
        rounds.clear();
        double step = trainSeconds / trainSteps;
        return switch (phase) {
            case GROWING -> grow(median, step);
            case SMALLEST -> fit(median, step);
            default -> choose(step, median.exchange);
        };
    }

    private double median(ToDoubleFunction<Measured> of) {
        return rounds.stream()
                .skip(rounds.size() - ROUNDS)
                .mapToDouble(of)
                .sorted()
                .toArray()[ROUNDS / 2];
    }

    private String grow(Measured at, double step) {
        quickest = Math.min(quickest, at.exchange);
        largest = at;
        if (at.ratio == AutomaticChoice.RATIO_MAX || at.exchange - quickest > Math.max(step, quickest / 2)) {
            phase = Phase.SMALLEST;
            choice = AutomaticChoice.FIRST;
        } else {
            choice = new AutomaticChoice(1, Math.min(AutomaticChoice.RATIO_MAX, GROWTH * at.ratio));
        }
        return null;
    }

    /** Fits a line through the times of the smallest and largest messages. Dense messages are tried only if they may be chosen. */
    private String fit(Measured smallest, double step) {
        double longer = Math.max(0, largest.exchange - smallest.exchange);
        perBit = longer / (AutomaticChoice.bits(largest.ratio) - AutomaticChoice.bits(smallest.ratio));
        fixed = Math.max(0, smallest.exchange - perBit * AutomaticChoice.bits(smallest.ratio));
        double dense = fixed + perBit * AutomaticChoice.bits(1);
        boolean ownWork = WORK_PER_ENCODING * (largest.encoding - smallest.encoding) > longer;
        if (!ownWork && !suitsDense(step, dense)) {
            return choose(step, dense);
        }
        phase = Phase.DENSE;
        choice = new AutomaticChoice(1, 1);
        return null;
    }

    /** Whether dense messages would be chosen if their exchange took half as long. */
    private boolean suitsDense(double step, double dense) {
        return AutomaticChoice.of(step, fixed, perBit, dense / 2).ratio() == 1;
    }

    private String choose(double step, double dense) {
        phase = Phase.CHOSEN;
        choice = AutomaticChoice.of(step, fixed, perBit, dense);
        write();
        double exchange = choice.ratio() == 1 ? dense : fixed + perBit * AutomaticChoice.bits(choice.ratio());
        return Report.Script.CHOSEN + choice.explained(step, exchange) + "\n" + choice.keys();
    }

    /** The encoded choice, for {@link #follow} in other JVMs. */
    public synchronized byte[] bytes() {
        return ByteBuffer.allocate(BYTES)
                .putInt(choice.steps())
                .putDouble(choice.ratio())
                .put((byte) (hasChosen() ? 1 : 0))
                .array();
    }

    /** Adopts the leader's {@link #bytes}, which are null if it has not replied. */
    public synchronized void follow(byte[] leader) {
        if (leader != null && !hasChosen()) {
            ByteBuffer encoded = ByteBuffer.wrap(leader);
            choice = new AutomaticChoice(encoded.getInt(), encoded.getDouble());
            if (encoded.get() == 1) {
                phase = Phase.CHOSEN;
                write();
            }
        }
    }

    /** Adopts only a final choice, because the other JVM may be measuring too. */
    public void followIfChosen(byte[] other) {
        follow(other != null && other.length == BYTES && other[BYTES - 1] == 1 ? other : null);
    }

    /** Loads the choice that an earlier process stored in this file, and stores a new choice there. */
    public synchronized void persistIn(Path path) {
        try {
            followIfChosen(Files.readAllBytes(path));
        } catch (IOException e) {
            // No stored choice, so the run measures.
        }
        file = path;
    }

    private void write() {
        try {
            if (file != null) {
                Files.write(file, bytes());
            }
        } catch (IOException e) {
            // The next process asks the others, or measures again.
        }
    }

    @Override
    public double alpha(int dimension) {
        return ((Contractive) AutomaticChoice.FIRST.compressor()).alpha(dimension);
    }

    @Override
    public Encoder encoder(int dimension, Wire wire) {
        return new Encoder() {
            private AutomaticChoice of;
            private Encoder encoder;

            @Override
            public Payload encode(double[] x, Draw draw) {
                long began = System.nanoTime();
                if (of != choice) {
                    of = choice;
                    encoder = of.compressor().encoder(dimension, wire);
                }
                Payload payload = encoder.encode(x, draw);
                encodingNanos.addAndGet(System.nanoTime() - began);
                return payload;
            }
        };
    }
}
