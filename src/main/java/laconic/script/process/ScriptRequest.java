package laconic.script.process;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import laconic.node.event.Count;
import laconic.script.channel.JsonChannel;

/** A request to a script's process: compute a gradient, take local steps, evaluate or export. {@code toString} names it in errors. */
public sealed interface ScriptRequest {

    /** The JSON fields on the channel. {@code do} is the request's name. */
    Map<String, Object> fields();

    /** Completes a sentence such as "the script was killed". */
    default String occasion() {
        return "when asked for " + this;
    }

    /** The binary data after the JSON line. */
    default byte[] bytes() {
        return JsonChannel.NO_BYTES;
    }

    /** A request to a training loop about the common model, with the workers' mean buffers. */
    record WithBuffers(ScriptRequest request, byte[] bytes) implements ScriptRequest {

        @Override
        public Map<String, Object> fields() {
            return request.fields();
        }

        @Override
        public String toString() {
            return request.toString();
        }
    }

    /** The gradient of the mean loss over the worker's batch of that round. */
    record Gradient(int worker, long round) implements ScriptRequest {

        @Override
        public Map<String, Object> fields() {
            return Map.of("do", "gradient", "worker", worker, "round", round);
        }

        @Override
        public String toString() {
            return "the gradient of worker " + worker + " in round " + round;
        }
    }

    /** The displacement x − x′, where {@code count} steps of the script's own optimizer lead from x to x′. */
    record Steps(int worker, long round, int count, Map<String, Object> extraFields) implements ScriptRequest {

        static final String AGAIN = "again";
        static final String KEEP = "keep";
        static final String LEAD = "lead";

        /** Whether the worker has written a checkpoint of this round, beside which the loop saves its state. */
        boolean keeps() {
            return extraFields.containsKey(KEEP);
        }

        /** Whether a loop with a closure has reported this round, and is asked for the same batch's gradient at a further point. */
        boolean isAgain() {
            return (boolean) extraFields.getOrDefault(AGAIN, false);
        }

        /** The rounds after which a training loop's step is in the common model. */
        int turnRounds() {
            return (int) extraFields.getOrDefault("fragments", 1) + (int) extraFields.getOrDefault(LEAD, 0);
        }

        boolean gossips() {
            return (boolean) extraFields.getOrDefault("gossip", false);
        }

        @Override
        public Map<String, Object> fields() {
            Map<String, Object> fields = new HashMap<>(extraFields);
            fields.putAll(Map.of("do", "steps", "worker", worker, "round", round, "count", count));
            return fields;
        }

        @Override
        public String toString() {
            return Count.of(count, "step") + " of worker " + worker + " in round " + round;
        }

        @Override
        public String occasion() {
            return "while worker " + worker + " trained in round " + round;
        }
    }

    /**
     * The loss and the script's other metrics on the training or test set.
     *
     * @param worker whose share of the set is used; absent for the whole set
     * @param rows the most rows to use, always the same ones
     */
    record Evaluate(Part part, OptionalInt worker, int rows) implements ScriptRequest {

        public enum Part {
            TRAIN,
            TEST
        }

        @Override
        public Map<String, Object> fields() {
            String name = part.name().toLowerCase(Locale.ROOT);
            return worker.isEmpty()
                    ? Map.of("do", "look", "part", name, "rows", rows)
                    : Map.of("do", "look", "part", name, "rows", rows, "worker", worker.getAsInt());
        }

        @Override
        public String toString() {
            return "an evaluation on the " + part.name().toLowerCase(Locale.ROOT) + " data";
        }
    }

    /** Writes x to a model file for users. */
    record Export(Path file) implements ScriptRequest {

        @Override
        public Map<String, Object> fields() {
            return Map.of("do", "export", "path", file.toAbsolutePath().toString());
        }

        @Override
        public String toString() {
            return "the model file " + file;
        }
    }
}
