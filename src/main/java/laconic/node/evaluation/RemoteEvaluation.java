package laconic.node.evaluation;

import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import laconic.compress.coding.Chunks;

/**
 * Settings for evaluating a script's model on a worker or peer: whether the model is sent, and which model files come back.
 *
 * @param sendsModel whether the hub sends the model even to a node that holds it
 * @param reportsModel whether {@link laconic.node.Report.Finished} carries the model's values over the network
 * @param spools collect the chunks of a model file
 * @param cancelled whether the run is to end after the current round, with a last model file
 * @param float64 whether the model is sent as float64, and not as float32
 */
public record RemoteEvaluation(
        boolean sendsModel,
        Files files,
        boolean reportsModel,
        Supplier<Chunks.Spool> spools,
        BooleanSupplier cancelled,
        boolean float64) {

    /** Which evaluations bring a model file to the hub. */
    public enum Files {
        /** No evaluation. */
        NONE,
        /** The last one, and those that {@link laconic.node.ModelRetention} names. */
        KEPT,
        /** Every evaluation, because no network is between the hub and the node. */
        ALL
    }

    /** For a hub that needs no replica of the model. */
    public static final RemoteEvaluation SENDING = withoutFetching(true);

    public static RemoteEvaluation withoutFetching(boolean sendsModel) {
        return new RemoteEvaluation(sendsModel, Files.NONE, true, null, () -> false, false);
    }

    /** A copy that sends the model as float64. */
    public RemoteEvaluation inFloat64() {
        return new RemoteEvaluation(sendsModel, files, reportsModel, spools, cancelled, true);
    }
}
