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
 * Finds a run's {@link AutomaticChoice} in its first rounds, and compresses as the present one says. A JVM has one. That of worker 0 measures, and
 * the others follow it. A message says its own format, so they need not change in the same round.
 *
 * <p>It sends more and more until the exchanges get clearly longer. Then it measures the smallest messages again, now that the code is
 * compiled. The rounds train all the while: what is not sent stays in the workers' models. The loops are at most one step ahead in
 * them. So they report together, and a message that is too large costs time, but no loss.
 */
public final class Calibration implements Compressor.Contractive {

    /** Rounds of one ratio that are measured. One more goes before them, in which the other workers hear of it. */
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
    /** Null for none. */
    private Path file;

    /** The present settings. */
    public AutomaticChoice choice() {
        return choice;
    }

    public synchronized boolean hasChosen() {
        return phase == Phase.CHOSEN;
    }

    /**
     * Takes a round of worker 0.
     *
     * @param seconds that its steps took
     * @param exchange seconds from its report until the next model was there
     * @return the text of a {@link Report.Script.Kind#CHOICE} if this round has decided; else null
     */
    public synchronized String measured(int steps, double seconds, double exchange) {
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

    /** Draws a line through the smallest and the largest messages. Dense messages are tried only where they may be the choice. */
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

    /** What the other JVMs {@link #follow}. */
    public synchronized byte[] bytes() {
        return ByteBuffer.allocate(BYTES)
                .putInt(choice.steps())
                .putDouble(choice.ratio())
                .put((byte) (hasChosen() ? 1 : 0))
                .array();
    }

    /** @param leader its {@link #bytes}; null if it has not answered */
    public synchronized void follow(byte[] leader) {
        if (leader != null && !hasChosen()) {
            ByteBuffer said = ByteBuffer.wrap(leader);
            choice = new AutomaticChoice(said.getInt(), said.getDouble());
            if (said.get() == 1) {
                phase = Phase.CHOSEN;
                write();
            }
        }
    }

    /** The same for a JVM that may be measuring, too. */
    public void followIfChosen(byte[] other) {
        follow(other != null && other.length == BYTES && other[BYTES - 1] == 1 ? other : null);
    }

    /** Takes the choice that an earlier process has left in a file, and leaves its own there. */
    public synchronized void keepIn(Path place) {
        try {
            followIfChosen(Files.readAllBytes(place));
        } catch (IOException e) {
            // There is none, so the run measures.
        }
        file = place;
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
