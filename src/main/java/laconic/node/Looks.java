package laconic.node;

import laconic.math.Ranges;

/** Measures a model at any x, beside the training of the node that has it. */
@FunctionalInterface
public interface Looks {

    /** An answer that comes later. */
    interface Pending extends News {

        /** A {@link Message.Sight}, a {@link Message.FileChunk} or a {@link Message.Unseen}; null while it is not there. */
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
    Pending at(Message.Look look, Ranges held);
}
