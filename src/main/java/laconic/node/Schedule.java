package laconic.node;

/**
 * When the hub evaluates, when it stops, and when it keeps its state.
 *
 * @param evaluator null where the nodes measure their model themselves
 * @param evaluateEvery rounds between evaluations, ≥ 1
 * @param optimum f*, NaN where unknown
 * @param keep models that the hub reports
 * @param remote how nodes measure the model, where they do
 */
public record Schedule(
        Evaluator evaluator,
        long evaluateEvery,
        double optimum,
        Stop stop,
        Durable.Policy durability,
        ModelRetention keep,
        RemoteEvaluation remote) {

    /** The same where the hub sends the model for each evaluation. */
    public Schedule(
            Evaluator evaluator,
            long evaluateEvery,
            double optimum,
            Stop stop,
            Durable.Policy durability,
            ModelRetention keep) {
        this(evaluator, evaluateEvery, optimum, stop, durability, keep, RemoteEvaluation.SENDING);
    }

    /** The same for a new run that keeps no models. */
    public Schedule(Evaluator evaluator, long evaluateEvery, double optimum, Stop stop, Durable.Policy durability) {
        this(evaluator, evaluateEvery, optimum, stop, durability, ModelRetention.NOTHING);
    }

    /** The same without keeping anything. */
    public Schedule(Evaluator evaluator, long evaluateEvery, double optimum, Stop stop) {
        this(evaluator, evaluateEvery, optimum, stop, Durable.Policy.NONE);
    }
}
