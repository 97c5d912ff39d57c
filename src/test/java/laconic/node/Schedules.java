package laconic.node;

import laconic.node.evaluation.Cadence;
import laconic.node.evaluation.RemoteEvaluation;
import laconic.node.evaluation.Schedule;

/** Schedules that save only the final model, and in which the hub sends the model with each evaluation request. */
public final class Schedules {

    private Schedules() {}

    public static Schedule of(
            Evaluator evaluator, long evaluateEvery, double optimum, Stop stop, Durable.Policy durability) {
        return new Schedule(
                evaluator,
                Cadence.every(evaluateEvery),
                optimum,
                stop,
                durability,
                ModelRetention.NOTHING,
                RemoteEvaluation.SENDING);
    }

    /** A schedule without checkpoints. */
    public static Schedule of(Evaluator evaluator, long evaluateEvery, double optimum, Stop stop) {
        return of(evaluator, evaluateEvery, optimum, stop, Durable.Policy.NONE);
    }
}
