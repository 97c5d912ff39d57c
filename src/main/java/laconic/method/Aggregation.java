package laconic.method;

import laconic.math.FloatSource;
import laconic.math.ParallelPasses;
import laconic.math.Span;
import laconic.math.StateVector;
import laconic.method.split.SplitRule;
import laconic.replica.Stream;

/** The rule by which a server combines the messages of a round, for uplinks without a memory. */
public interface Aggregation {

    /** The rule at one server. */
    interface Combiner {

        /** The result may be added only once, because that updates the rule's state. */
        Estimate of(long round, Responders responders);
    }

    /** The rule at a server whose residual is in float32. */
    interface PackedCombiner {

        /** @param moved the model minus its start */
        void addTo(long round, Responders responders, StateVector residual, FloatSource moved);
    }

    /** As {@link Messages#mean}. */
    Aggregation UNBIASED_MEAN = (ends, up) -> {
        Messages messages = new Messages(ends, up);
        return (t, responders) -> messages.mean(responders);
    };

    /** As {@link Messages#plainMean}. */
    Aggregation PLAIN_MEAN = (ends, up) -> {
        Messages messages = new Messages(ends, up);
        return (t, responders) -> messages.plainMean(responders);
    };

    /** Call it after the method has requested its own vectors. */
    Combiner at(ServerMethod.ServerEnds ends, Stream up);

    /** The same for a packed residual. By default it widens the coordinates that a round touches. */
    default PackedCombiner packedAt(ServerMethod.ServerEnds ends, Stream up) {
        Combiner combined = at(ends, up);
        Messages messages = new Messages(ends, up);
        double[] wide = ends.scratch("residual", up.width());
        return (t, responders, residual, moved) -> {
            Span span = messages.span(responders);
            ParallelPasses.inBlocks(span, (from, to) -> residual.read(from, to - from, wide, from));
            combined.of(t, responders).addTo(wide, 1);
            ParallelPasses.inBlocks(span, (from, to) -> residual.write(from, to - from, wide, from));
        };
    }

    /**
     * The plain mean, unless the workers train at their own pace. A slow worker's short update would then dilute the others'. So the sum is
     * divided by the effective workers, and their {@link SplitRule#outerRate} takes the place of the step size.
     */
    static Aggregation meanBySpeeds(StepSize step) {
        return (ends, up) -> {
            Messages messages = new Messages(ends, up);
            return (t, responders) -> {
                double workers = responders.effectiveWorkers();
                return Double.isNaN(workers)
                        ? messages.plainMean(responders)
                        : messages.sum(responders, SplitRule.outerRate(workers) / workers / step.at(t));
            };
        };
    }

    static Aggregation split(SplitRule rule) {
        int length = rule.sketchLength();
        return new Aggregation() {
            @Override
            public Combiner at(ServerMethod.ServerEnds ends, Stream up) {
                Messages messages = new Messages(ends, up);
                double[] sketches = length == 0 ? new double[0] : ends.zeros(length);
                return (t, responders) -> (v, rate) ->
                        rule.addTo(messages.of(responders), responders.effectiveWorkers(), sketches, v, rate);
            }

            @Override
            public PackedCombiner packedAt(ServerMethod.ServerEnds ends, Stream up) {
                Messages messages = new Messages(ends, up);
                StateVector sketches = length == 0
                        ? StateVector.packedZeros(0)
                        : ends.packedZeros(length).saveWide();
                return (t, responders, residual, moved) -> sketches.edit(
                        Span.all(length),
                        entries -> rule.addTo(
                                messages.of(responders),
                                responders.effectiveWorkers(),
                                entries,
                                residual.floats(),
                                moved));
            }
        };
    }
}
