package laconic.node;

import java.util.List;
import laconic.compress.Payload;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.math.ModelSpan;
import laconic.math.Span;
import laconic.math.StateVector;

/** A wrapper of a gradient source, with which a host simulates or measures compute time. By default it delegates to the source. */
public abstract class WatchedGradients implements Gradients {

    protected final Gradients source;

    protected WatchedGradients(Gradients source) {
        this.source = source;
    }

    @Override
    public void begin(long round) {
        source.begin(round);
    }

    @Override
    public List<ModelSpan> serve(boolean thisRound, boolean nextRound) {
        return source.serve(thisRound, nextRound);
    }

    @Override
    public void batch(int h) {
        source.batch(h);
    }

    @Override
    public boolean gradient(double[] x, double[] into) {
        return source.gradient(x, into);
    }

    @Override
    public void whenDone(Runnable callback) {
        source.whenDone(callback);
    }

    @Override
    public void await() {
        source.await();
    }

    @Override
    public void settle(boolean counted) {
        source.settle(counted);
    }

    @Override
    public void beforeChange(long offset, StateVector x, Span span, Payload counted) {
        source.beforeChange(offset, x, span, counted);
    }

    @Override
    public void beforeAdding(long offset, StateVector x, Payload increment, double rate) {
        source.beforeAdding(offset, x, increment, rate);
    }

    @Override
    public boolean prepareReturn(long round) {
        return source.prepareReturn(round);
    }

    @Override
    public boolean wantsCheckpoint(long round) {
        return source.wantsCheckpoint(round);
    }

    @Override
    public double effectiveWorkers() {
        return source.effectiveWorkers();
    }

    @Override
    public boolean isCheckpointPinned() {
        return source.isCheckpointPinned();
    }

    @Override
    public boolean skipsCheckpoint(long round) {
        return source.skipsCheckpoint(round);
    }

    @Override
    public void checkpointed() {
        source.checkpointed();
    }

    @Override
    public void onCheckpointFailed(String error) {
        source.onCheckpointFailed(error);
    }

    @Override
    public void save(StateWriter out) {
        source.save(out);
    }

    @Override
    public void load(StateReader in) throws DecodeException {
        source.load(in);
    }

    @Override
    public void onFetch(FetchProgress progress) {
        source.onFetch(progress);
    }
}
