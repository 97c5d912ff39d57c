package laconic.method;

import java.util.BitSet;
import laconic.compress.FragmentCompressor;
import laconic.math.FloatProductKernels;
import laconic.math.FloatSource;
import laconic.math.ParallelPasses;
import laconic.math.Span;
import laconic.math.StateVector;
import laconic.method.split.PeerRule;
import laconic.method.topology.Mixing;
import laconic.method.topology.MixingMatrix;
import laconic.replica.Reader;
import laconic.replica.Stream;
import laconic.replica.Writer;

/**
 * {@link ChocoSgd} for a training loop, one fragment in each tick. The order is that of 1902.00340, algorithm 2, and the loop's own optimizer
 * takes the steps.
 *
 * <p>In the tick's fragment: x := the loop's model; x̂_i += C(x − x̂_i); exchange; x += γ Σ_j w_ij (x̂_j − x̂_i). The loop has trained on, and
 * adds only that last sum to its model.
 *
 * @param stream of x̂_i, with a {@link FragmentCompressor}. It starts at zero, as every script's model does
 * @param rule lengthens the loop's progress before it is compressed; null for Choco-SGD as published
 * @param isFloat32 whether a packed model's steps are computed in float32, where a message's last bits depend on the processor
 */
public record FragmentChoco(double consensusStep, Stream stream, PeerRule rule, boolean isFloat32)
        implements GossipMethod {

    /** γ ‖I − W‖₂ of the practical step. With signs a small network mixed at 1.07, and diverged at 1.33. */
    private static final double STABLE_GAIN = 0.8;

    /** Assumed for a graph that changes. It is that of a large torus. */
    private static final double ASSUMED_BETA = 1.6;

    private static final int BLOCK = 2048;

    public FragmentChoco(double consensusStep, Stream stream) {
        this(consensusStep, stream, null, false);
    }

    /** A consensus step for signs, or for any finer compressor. The theory's step is about ten thousand times smaller. */
    public static double practicalStep(Mixing mixing) {
        double beta = mixing instanceof MixingMatrix matrix ? Math.max(1, matrix.beta()) : ASSUMED_BETA;
        return Math.round(100 * STABLE_GAIN / beta) / 100.0;
    }

    @Override
    public double consensusScale(Mixing whole, Mixing now, BitSet members) {
        return Math.min(1, practicalStep(now) / practicalStep(whole));
    }

    @Override
    public String needsTicks() {
        return "neighbours exchange the same fragment";
    }

    @Override
    public PeerHalf peer(int peer, PeerEnds ends) {
        return new Half(ends);
    }

    private final class Half implements PeerHalf {
        private final PeerEnds ends;
        private final Writer xHat;
        private final StateVector x;

        /** Null without a rule. */
        private final PeerRule.Steps steps;

        /** Null where the steps are computed in float32. */
        private final double[] scratch;

        Half(PeerEnds ends) {
            this.ends = ends;
            xHat = ends.show();
            x = ends.state(xHat.state().zeros());
            steps = rule == null ? null : rule.at(ends::state);
            scratch = isFloat32 && x.isPacked() ? null : new double[stream.width()];
        }

        @Override
        public void step(long tick, Oracle oracle) {
            Span span = ((FragmentCompressor) stream.compressor()).span().apply(tick);
            if (scratch == null) {
                stepInFloat32(tick, span, oracle.gradientAt(x));
                return;
            }
            oracle.gradientAt(x, scratch);
            if (steps == null) {
                takeProgressAndUnsent(span);
            } else {
                takeProgressWithExtra(span);
            }
            xHat.write(tick, scratch);
        }

        /** Subtracts the scratch vector from x, and replaces it by x − x̂. */
        private void takeProgressAndUnsent(Span span) {
            inBlocks(span, (from, count, model, shown, _) -> {
                xHat.state().read(from, count, shown, 0);
                for (int j = 0; j < count; j++) {
                    model[j] -= scratch[from + j];
                    scratch[from + j] = model[j] - shown[j];
                }
            });
        }

        /** The loop has its own progress already, and must get only the extra. */
        private void takeProgressWithExtra(Span span) {
            inBlocks(span, (from, count, model, first, second) -> {
                for (int j = 0; j < count; j++) {
                    model[j] -= scratch[from + j];
                }
            });
            ends.beforeChange(x, span);
            steps.take(span, StateVector.of(scratch)::read, (piece, progress, extra) -> {
                ParallelPasses.each(piece.length(), (from, to) -> {
                    for (int j = from; j < to; j++) {
                        scratch[piece.from() + j] = extra == null ? 0 : extra[j];
                    }
                });
            });
            takeProgressAndUnsent(span);
        }

        /** Needs no array of the model's length. The gradient of a piece is gone once x has changed there. */
        private void stepInFloat32(long tick, Span span, FloatSource gradient) {
            FloatProductKernels kernels = FloatProductKernels.of(x.length());
            PeerRule.Mover mover = (piece, progress, extra) -> {
                subtract(progress, piece, kernels);
                if (extra != null) {
                    ends.beforeChange(x, piece);
                    subtract(extra, piece, kernels);
                }
            };
            if (steps == null) {
                PeerRule.movePlainly(span, gradient, mover);
            } else {
                steps.take(span, gradient, mover);
            }
            FloatSource unsent = (from, count, into, at) -> {
                x.read(from, count, into, at);
                kernels.add(-1, xHat.state().floats(), from, count, into, at);
            };
            xHat.write(tick, unsent);
        }

        private void subtract(float[] values, Span piece, FloatProductKernels kernels) {
            ParallelPasses.each(
                    piece.length(),
                    (from, to) -> kernels.add(-1, values, from, to - from, x.floats(), piece.from() + from));
        }

        /** Only coordinates that both ends have just sent flow. A second flow from the same x̂ would overshoot. */
        @Override
        public void absorb(double weight, Reader mine, Reader theirs) {
            if (theirs.newest() != null) { // Both ends of a new edge send whole vectors first.
                flow(weight, mine.newest().span().and(theirs.newest().span()), mine.state(), theirs.state());
            }
        }

        @Override
        public void absorb(double weight, double[] mine, double[] theirs) {
            flow(weight, Span.all(x.length()), StateVector.of(mine), StateVector.of(theirs));
        }

        private void flow(double weight, Span span, StateVector mine, StateVector theirs) {
            if (steps != null) {
                steps.onFlow(span, mine, theirs);
            }
            ends.beforeChange(x, span);
            inBlocks(span, (from, count, model, own, other) -> {
                mine.read(from, count, own, 0);
                theirs.read(from, count, other, 0);
                for (int j = 0; j < count; j++) {
                    model[j] += consensusStep * (weight * (other[j] - own[j]));
                }
            });
        }

        private void inBlocks(Span span, BlockChange change) {
            ParallelPasses.each(span.length(), (start, end) -> {
                double[][] blocks = new double[3][Math.min(BLOCK, end - start)];
                for (int done = start; done < end; done += BLOCK) {
                    int from = span.from() + done;
                    int count = Math.min(BLOCK, end - done);
                    x.read(from, count, blocks[0], 0);
                    change.apply(from, count, blocks[0], blocks[1], blocks[2]);
                    x.write(from, count, blocks[0], 0);
                }
            });
        }

        @Override
        public double[] model() {
            return x.doubles();
        }

        @Override
        public StateVector state() {
            return x;
        }

        @Override
        public void restore(double[] model) {
            ends.beforeChange(x, Span.all(x.length()));
            x.set(StateVector.of(model));
        }

        @Override
        public void onModelReplaced() {
            if (steps != null) {
                steps.onModelReplaced();
            }
        }
    }

    /** Changes a block of the model, with two scratch blocks. */
    private interface BlockChange {
        void apply(int from, int count, double[] model, double[] first, double[] second);
    }
}
