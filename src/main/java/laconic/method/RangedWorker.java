package laconic.method;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import laconic.compress.Payload;
import laconic.math.Draw;
import laconic.math.FloatSource;
import laconic.math.Formula;
import laconic.math.ParallelPasses;
import laconic.math.Purpose;
import laconic.math.Ranges;
import laconic.math.StateVector;
import laconic.replica.Local;
import laconic.replica.Proposal;
import laconic.replica.Reader;
import laconic.replica.Stream;
import laconic.replica.Writer;

/**
 * The worker's half of a {@link RangedMethod}, which compresses a large gradient one range of coordinates at a time. A step first collects
 * the point from all ranges, then takes one gradient, and then lets each range compress its part.
 *
 * <p>A {@link Local}, such as a residual, may change only when the uplink has counted. Its new value is not stored until then: the range
 * takes its step again, from the same gradient and without compressing.
 */
final class RangedWorker implements ServerMethod.WorkerHalf {

    /** Aborts a range's step at its request for the gradient, to learn the point of that gradient. */
    private static final class Asked extends Error {
        private static final Asked SIGNAL = new Asked();

        private Asked() {
            super("a range has named its point", null, false, false);
        }
    }

    /** An oracle that takes every point without a copy. */
    private interface RangeOracle extends Oracle {

        @Override
        Gradient gradientAt(StateVector x);

        @Override
        default void gradientAt(StateVector x, double[] into) {
            gradientAt(x).read(0, into);
        }

        @Override
        default void gradient(double[] x, int h, double[] into) {
            gradientAt(StateVector.of(x), into);
        }
    }

    private final ServerMethod.WorkerEnds ends;
    private final ServerMethod.Scratch scratch;
    private final Map<List<Integer>, Local.Shared> nextValues = new HashMap<>();
    private final List<Range> ranges = new ArrayList<>();

    private final boolean areIndependent;

    private long round;
    private Oracle.Gradient gradient;
    /** The range whose values the shared arrays have; null for none. */
    private Range newest;

    private boolean repeating;

    RangedWorker(List<ServerMethod> methods, int worker, ServerMethod.WorkerEnds ends) {
        this.ends = ends;
        scratch = ends.scratchOfRanges();
        areIndependent = methods.getFirst().hasIndependentRanges();
        for (ServerMethod method : methods) {
            Range range = new Range(ranges.size());
            range.half = method.worker(worker, range);
            ranges.add(range);
        }
    }

    @Override
    public void step(long t, Oracle oracle) {
        round = t;
        newest = null;
        gradient = null;
        List<StateVector> point = new ArrayList<>();
        long offset = 0;
        for (Range range : ranges) {
            range.offset = offset;
            range.addPoint(point);
            offset += point.get(range.index).length();
        }
        gradient = oracle.gradient(Ranges.of(point));
        ParallelPasses.eachPart(
                ranges.size(), areIndependent ? offset : 0, r -> ranges.get(r).step());
    }

    /** The worker's ends as the method of one range sees them. */
    private final class Range implements ServerMethod.WorkerEnds {

        private final int index;
        private final List<Proposal> uplinks = new ArrayList<>();
        private ServerMethod.WorkerHalf half;
        private long offset;
        private int locals;

        Range(int index) {
            this.index = index;
        }

        void addPoint(List<StateVector> point) {
            try {
                half.step(round, (RangeOracle) x -> {
                    point.add(x);
                    throw Asked.SIGNAL;
                });
            } catch (Asked e) {
                // The step was aborted as intended: the range has named its point.
            }
        }

        void step() {
            half.step(round, (RangeOracle) x -> gradient.from(offset));
            uplinks.forEach(uplink -> uplink.pendingPayload().shrink());
            if (locals > 0) {
                newest = this;
            }
        }

        private void repeat() {
            repeating = true;
            try {
                if (newest != this) {
                    step();
                }
            } finally {
                repeating = false;
            }
        }

        @Override
        public Reader down(Stream stream) {
            return ends.down(stream.inRange(index));
        }

        @Override
        public Writer up(Stream stream) {
            uplinks.add((Proposal) ends.up(stream.inRange(index)));
            return new Uplink(uplinks.getLast());
        }

        @Override
        public Local local(double[] start) {
            Local local = ends.local(start);
            local.share(
                    nextValues.computeIfAbsent(
                            List.of(locals++, start.length), absent -> new Local.Shared(start.length)),
                    this::repeat);
            return local;
        }

        @Override
        public Draw common(Purpose purpose, long t) {
            return ends.common(purpose, t).part(index);
        }

        @Override
        public boolean coin(Purpose coin) {
            return ends.coin(coin);
        }

        @Override
        public double[] scratch(String purpose, int length) {
            return scratch.scratch(purpose, length);
        }
    }

    /** A writer that returns the first run's increment when a step is repeated, and so compresses nothing twice. */
    private final class Uplink implements Writer {

        private final Proposal proposal;

        Uplink(Proposal proposal) {
            this.proposal = proposal;
        }

        @Override
        public double[] now() {
            return proposal.now();
        }

        @Override
        public long version() {
            return proposal.version();
        }

        @Override
        public Payload write(long t, double[] delta) {
            return repeating ? proposal.pendingPayload() : proposal.write(t, delta);
        }

        @Override
        public Payload write(long t, Formula delta, double[] into) {
            if (!repeating) {
                return proposal.write(t, delta, into);
            }
            delta.write(into);
            return proposal.pendingPayload();
        }

        @Override
        public Payload write(long t, FloatSource delta) {
            return repeating ? proposal.pendingPayload() : proposal.write(t, delta);
        }

        @Override
        public Payload approach(long t, double[] x) {
            return repeating ? proposal.pendingPayload() : proposal.approach(t, x);
        }

        @Override
        public Payload writeDense(long t, double[] delta) {
            return repeating ? proposal.pendingPayload() : proposal.writeDense(t, delta);
        }
    }
}
