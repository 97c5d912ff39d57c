package laconic.method;

import java.util.Arrays;
import java.util.List;
import laconic.compress.Payload;
import laconic.math.ParallelPasses;
import laconic.math.Span;
import laconic.math.Vectors;
import laconic.replica.Reader;
import laconic.replica.Stream;
import laconic.replica.Writer;

/** Averages the workers' compressed gradients at the server, for uplinks without a memory ({@link Stream#messages}). */
public final class Messages {

    private static final int BLOCK = 2048;

    private final ServerMethod.ServerEnds ends;
    private final Stream up;
    /** The sum of a round's messages. Zero between rounds; null until it is needed. */
    private double[] sum;

    /** @param up the messages' stream */
    public Messages(ServerMethod.ServerEnds ends, Stream up) {
        this.ends = ends;
        this.up = up;
    }

    /**
     * A worker's half that only sends its compressed gradient at the server's model.
     *
     * @param x the stream of the model
     * @param up the messages' stream
     */
    public static ServerMethod.WorkerHalf worker(ServerMethod.WorkerEnds ends, Stream x, Stream up) {
        Reader at = ends.down(x);
        Writer messages = ends.up(up);
        double[] gradient = ends.scratch("gradient", at.state().length());
        return (t, oracle) -> {
            oracle.gradientAt(at.state(), gradient);
            messages.write(t, gradient);
        };
    }

    /**
     * (1/n) Σ message_i / p_i over the responders, where p_i is the probability of a response. The others compensate for a missing message,
     * so the mean is unbiased. Use it before the round has closed.
     */
    public Estimate mean(Responders responders) {
        return mean(responders, responders.inverseProbabilities());
    }

    /** (1/n) Σ message_i over the responders. A missing message counts as zero, as error feedback needs it. */
    public Estimate plainMean(Responders responders) {
        return weighted(responders, 1);
    }

    /** A span outside which all responders' messages are zero. */
    Span span(Responders responders) {
        return of(responders).stream().map(Payload::span).reduce(Span.EMPTY, Span::hull);
    }

    /** factor · Σ message_i over the responders. */
    Estimate sum(Responders responders, double factor) {
        return weighted(responders, factor * responders.members().length);
    }

    private Estimate weighted(Responders responders, double weight) {
        double[] weights = new double[responders.count()];
        Arrays.fill(weights, weight);
        return mean(responders, weights);
    }

    /** The responders' messages of this round. */
    List<Payload> of(Responders responders) {
        return Arrays.stream(responders.workers())
                .mapToObj(i -> ends.up(up, i).newest())
                .toList();
    }

    private Estimate mean(Responders responders, double[] weights) {
        List<Payload> messages = of(responders);
        int n = responders.members().length;
        return up.width() >= ParallelPasses.LENGTH && messages.stream().allMatch(Payload::hasParts)
                ? (v, rate) -> addParts(messages, weights, n, rate, v)
                : (v, rate) -> addWhole(messages, weights, n, rate, v);
    }

    /** Sums the messages in blocks that fit the processor's first-level cache. */
    private static void addParts(List<Payload> messages, double[] weights, int n, double rate, double[] v) {
        boolean sparse = messages.stream().allMatch(message -> message.touched() != null);
        Span span = messages.stream().map(Payload::span).reduce(Span.EMPTY, Span::hull);
        ParallelPasses.each(span.length(), (start, end) -> {
            double[] part = new double[Math.min(end - start, BLOCK)];
            for (int from = span.from() + start; from < span.from() + end; from += BLOCK) {
                int to = Math.min(span.from() + end, from + BLOCK);
                for (int r = 0; r < weights.length; r++) {
                    messages.get(r).addTo(part, 0, weights[r], from, to);
                }
                if (sparse) {
                    for (Payload message : messages) {
                        message.drain(part, n, rate, v, from, to);
                    }
                } else {
                    Vectors.drain(part, rate, n, v, from, to);
                }
            }
        });
    }

    /** Like {@link #addParts} for short or sparse messages: the work grows with their entries, not with d. */
    private void addWhole(List<Payload> messages, double[] weights, int n, double rate, double[] v) {
        if (sum == null) {
            sum = ends.scratch("sum of messages", v.length);
        }
        for (int r = 0; r < weights.length; r++) {
            messages.get(r).addTo(sum, weights[r]);
        }
        if (messages.stream().anyMatch(message -> message.touched() == null)) {
            Vectors.drain(sum, rate, n, v);
            return;
        }
        for (Payload message : messages) {
            int[] positions = message.touched();
            ParallelPasses.each(positions.length, ParallelPasses.APART, (from, to) -> {
                for (int i = from; i < to; i++) {
                    int j = positions[i];
                    v[j] += rate * (sum[j] / n);
                    sum[j] = 0;
                }
            });
        }
    }
}
