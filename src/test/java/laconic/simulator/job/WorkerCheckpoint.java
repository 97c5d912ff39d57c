package laconic.simulator.job;

import laconic.compress.coding.DecodeException;
import laconic.compress.coding.SavedState;
import laconic.compress.coding.StateReader;

/**
 * A worker's files of one run.
 *
 * @param model as the worker's real node has written it
 * @param script null before the script's first state
 * @param change differs after each write
 */
record WorkerCheckpoint(SavedState model, StandInLoop.Saved script, long change) {

    static final WorkerCheckpoint NONE = new WorkerCheckpoint(null, null, 0);

    /** 0 without a model. */
    long round() {
        try {
            return model == null ? 0 : new StateReader(model).number();
        } catch (DecodeException e) {
            throw new AssertionError(e);
        }
    }

    boolean isComplete() {
        return script != null && script.round() == round();
    }
}
