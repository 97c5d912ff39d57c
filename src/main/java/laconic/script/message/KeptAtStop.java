package laconic.script.message;

/** What a worker has kept of a run that ends early. */
public sealed interface KeptAtStop {

    /** For the user of the machine that has asked. */
    String sentence();

    /** For the users of the other machines. */
    default String sentenceForOthers() {
        return sentence();
    }

    /** Whether the run can continue without repeating a step. */
    default boolean isWritten() {
        return this instanceof Written;
    }

    /**
     * A new checkpoint of the model and of the script's state.
     *
     * @param step from which the run will go on
     */
    record Written(long step) implements KeptAtStop {
        @Override
        public String sentence() {
            return "the checkpoint of step " + step + " is written";
        }

        @Override
        public String sentenceForOthers() {
            return sentence() + ", and the run will go on from there";
        }
    }

    /** An earlier checkpoint, because the newest model may lack a site. */
    record Pinned() implements KeptAtStop {
        @Override
        public String sentence() {
            return "the last checkpoint in which all sites took part stays; a stopped run continues from there";
        }
    }

    /** The newest model. The script has not saved its state in time. */
    record OnlyModel(long round) implements KeptAtStop {
        @Override
        public String sentence() {
            return "the model of round " + round + " is kept, with an earlier state of the script,"
                    + " so the run may repeat the steps since that state";
        }
    }

    /** @param error names the machine, its folder and the cause */
    record Unwritable(String error) implements KeptAtStop {
        @Override
        public String sentence() {
            return "a checkpoint cannot be written (" + error
                    + "), so the steps since the last one are lost, unless another machine has them";
        }

        @Override
        public String sentenceForOthers() {
            return "a checkpoint cannot be written, so the steps since the last one are lost, unless another machine has them";
        }
    }
}
