package laconic.replica;

import java.util.function.LongToDoubleFunction;
import laconic.compress.Payload;
import laconic.math.Kernels;
import laconic.math.Vectors;

/** The update function of a replicated vector: applies a received payload to the state. Both ends run it on the same bytes. */
@FunctionalInterface
public interface Fold {

    /**
     * Applies an increment to the state.
     *
     * @param state the shared vector, shape (d), changed in place
     * @param payload the increment
     * @param version the version that the state has before this increment; 0 at the start
     */
    void move(double[] state, Payload payload, long version);

    /** Whether the fold only adds, so that coordinates outside {@link Payload#touched} stay as they are. */
    default boolean adds() {
        return false;
    }

    /** Whether each increment replaces the whole state. */
    default boolean replaces() {
        return false;
    }

    /** Whether the first increment is the whole vector, without compression. */
    default boolean startsWhole() {
        return false;
    }

    /** For streams without state. */
    Fold NONE = (state, payload, version) -> {};

    /** state += rate · payload. */
    static Fold add(double rate) {
        return add(version -> rate);
    }

    /** state += rate · payload, where the rate depends on the state's version. */
    static Fold add(LongToDoubleFunction rate) {
        return new Add(rate, false);
    }

    /** state += rate · payload, but the first increment is added whole: a dense start is followed by damped steps. */
    static Fold addAfterStart(double rate) {
        return new Add(version -> version == 0 ? 1 : rate, true);
    }

    /** state += rate · payload, where the rate depends on the state's version. */
    record Add(LongToDoubleFunction rate, boolean startsWhole) implements Fold {

        @Override
        public void move(double[] state, Payload payload, long version) {
            payload.addTo(state, rate.applyAsDouble(version));
        }

        @Override
        public boolean adds() {
            return true;
        }
    }

    /**
     * Adds, and then rounds the sums to float32. So a reader without the state can get it in 4 bytes a coordinate.
     *
     * @param isPacked whether the state is also stored in float32. {@link Reader#now} then makes a copy
     */
    record Rounded(Add add, boolean isPacked) implements Fold {

        @Override
        public void move(double[] state, Payload payload, long version) {
            add.move(state, payload, version);
            Kernels.of(state.length)
                    .round(state, payload.span().from(), payload.span().to());
        }

        @Override
        public boolean adds() {
            return true;
        }
    }

    /** state := payload. */
    static Fold replace() {
        return new Fold() {
            @Override
            public void move(double[] state, Payload payload, long version) {
                Vectors.zero(state);
                payload.addTo(state, 1);
            }

            @Override
            public boolean replaces() {
                return true;
            }
        };
    }
}
