package laconic.node;

import laconic.coding.DecodeException;
import laconic.coding.StateReader;
import laconic.coding.StateWriter;
import laconic.compress.Payload;

/** Gradients that a host watches, to charge or measure their time: what it does not ask for goes to the source as it is. */
public interface WatchedGradients extends Gradients {

    /** Where they come from. */
    Gradients source();

    @Override
    default void begin(long round) {
        source().begin(round);
    }

    @Override
    default void batch(int h) {
        source().batch(h);
    }

    @Override
    default boolean gradient(double[] x, double[] into) {
        return source().gradient(x, into);
    }

    @Override
    default void whenDone(Runnable callback) {
        source().whenDone(callback);
    }

    @Override
    default void await() {
        source().await();
    }

    @Override
    default void settle(boolean counted) {
        source().settle(counted);
    }

    @Override
    default void sent(int from, double[] x, Payload counted) {
        source().sent(from, x, counted);
    }

    @Override
    default void checkpointed() {
        source().checkpointed();
    }

    @Override
    default void save(StateWriter out) {
        source().save(out);
    }

    @Override
    default void load(StateReader in) throws DecodeException {
        source().load(in);
    }
}
