package laconic.node.evaluation;

import laconic.math.Ranges;
import laconic.node.Message;
import laconic.node.NodeFuture;

/** Evaluates a model on a worker or peer, without blocking that node's training. */
@FunctionalInterface
public interface AsyncEvaluator {

    /** The future reply to an evaluation request. */
    interface Pending extends NodeFuture {

        /** The {@link Message.EvaluationResult}, {@link Message.FileChunk} or {@link Message.EvaluationFailure}; null until ready. */
        Message answer();

        /** Starts reading one chunk of the model file. Call it only after the evaluation has finished. */
        default Pending chunk(int index) {
            throw new UnsupportedOperationException("this model has no file");
        }
    }

    /** Starts an evaluation. {@code held} is the node's own copy of the model, for a request that carries none. */
    Pending at(Message.EvaluationRequest request, Ranges held);
}
