package laconic.method;

import laconic.math.FloatSource;
import laconic.method.split.SplitRule;
import laconic.replica.Stream;

/** The rule by which a server combines the messages of a round, for uplinks without a memory. */
public interface Aggregation {

    /** The rule at one server. */
    interface Combiner {

        /** The result may be added only once, because that updates the rule's state. */
        Estimate of(long round, Responders responders);

        /**
         * Adds the combined messages to v in float32. Returns false, and does nothing, if the rule computes only in float64.
         *
         * @param moved the model minus its start
         */
        default boolean addTo(Responders responders, float[] v, FloatSource moved) {
            return false;
        }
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
        return (ends, up) -> {
            Messages messages = new Messages(ends, up);
            double[] sketches = rule.sketchLength() == 0 ? new double[0] : ends.zeros(rule.sketchLength());
            return new Combiner() {
                @Override
                public Estimate of(long round, Responders responders) {
                    return (v, rate) ->
                            rule.addTo(messages.of(responders), responders.effectiveWorkers(), sketches, v, rate);
                }

                @Override
                public boolean addTo(Responders responders, float[] v, FloatSource moved) {
                    rule.addTo(messages.of(responders), responders.effectiveWorkers(), sketches, v, moved);
                    return true;
                }
            };
        };
    }
}
