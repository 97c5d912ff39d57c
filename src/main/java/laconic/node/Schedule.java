package laconic.node;

/**
 * Says when the server or coordinator evaluates the model, stops the run, writes checkpoints and saves models.
 *
 * @param evaluator null if workers or peers evaluate the model
 * @param evaluateEvery rounds between evaluations, ≥ 1
 * @param optimum f*, NaN if unknown
 * @param retention the models that the hub reports
 * @param remote how workers or peers evaluate the model, if they do
 */
public record Schedule(
        Evaluator evaluator,
        long evaluateEvery,
        double optimum,
        Stop stop,
        Durable.Policy durability,
        ModelRetention retention,
        RemoteEvaluation remote) {

    /** A schedule that saves only the final model, and in which the hub sends the model with each evaluation request. */
    public Schedule(Evaluator evaluator, long evaluateEvery, double optimum, Stop stop, Durable.Policy durability) {
        this(evaluator, evaluateEvery, optimum, stop, durability, ModelRetention.NOTHING, RemoteEvaluation.SENDING);
    }

    /** A schedule without checkpoints. */
    public Schedule(Evaluator evaluator, long evaluateEvery, double optimum, Stop stop) {
        this(evaluator, evaluateEvery, optimum, stop, Durable.Policy.NONE);
    }
}
