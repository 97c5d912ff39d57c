package laconic.node;

import laconic.coding.DecodeException;
import laconic.coding.StateReader;
import laconic.coding.StateWriter;
import laconic.compress.Payload;
import laconic.math.Span;
import laconic.math.StateVector;

/** A wrapper of a gradient source, with which a host simulates or measures compute time. By default it delegates to the source. */
public interface WatchedGradients extends Gradients {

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
    default void beforeChange(int offset, StateVector x, Span span, Payload counted) {
        source().beforeChange(offset, x, span, counted);
    }

    @Override
    default boolean prepareReturn(long round) {
        return source().prepareReturn(round);
    }

    @Override
    default boolean wantsCheckpoint(long round) {
        return source().wantsCheckpoint(round);
    }

    @Override
    default double effectiveWorkers() {
        return source().effectiveWorkers();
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

    @Override
    default void onFetch(FetchProgress progress) {
        source().onFetch(progress);
    }
}
