package laconic.node;

import laconic.math.Ranges;

/** Measures a model at any x, beside the training of the node that has it. */
@FunctionalInterface
public interface AsyncEvaluator {

    /** An answer that comes later. */
    interface Pending extends NodeFuture {

        /** A {@link Message.EvaluationResult}, a {@link Message.FileChunk} or a {@link Message.EvaluationFailure}; null while it is not there. */
        Message answer();

        /** For a look that has been answered: begins with a chunk of the model's file. */
        default Pending chunk(int index) {
            throw new UnsupportedOperationException("this model has no file");
        }
    }

    /**
     * Begins with an answer.
     *
     * @param held the model, if the look has none
     */
    Pending at(Message.EvaluationRequest request, Ranges held);
}
