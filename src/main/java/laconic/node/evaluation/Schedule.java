package laconic.node.evaluation;

import laconic.node.Durable;
import laconic.node.Evaluator;
import laconic.node.ModelRetention;
import laconic.node.Stop;

/**
 * Says when the server or coordinator evaluates the model, stops the run, writes checkpoints and saves models.
 *
 * @param evaluator null if workers or peers evaluate the model
 * @param optimum f*, NaN if unknown
 * @param retention the models that the hub reports
 * @param remote how workers or peers evaluate the model, if they do
 */
public record Schedule(
        Evaluator evaluator,
        Cadence cadence,
        double optimum,
        Stop stop,
        Durable.Policy durability,
        ModelRetention retention,
        RemoteEvaluation remote) {}
