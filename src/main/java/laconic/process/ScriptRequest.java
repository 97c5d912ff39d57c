package laconic.process;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import laconic.process.channel.JsonChannel;

/** What a process can be asked about its model at x. Its {@code toString} is what a sentence calls it. */
public sealed interface ScriptRequest {

    /** As it goes over the channel: {@code do} names the question. */
    Map<String, Object> fields();

    /** What follows its line. */
    default byte[] bytes() {
        return JsonChannel.NO_BYTES;
    }

    /** A question to a training loop about the common model, with the workers' {@link BufferMean}. */
    record WithBuffers(ScriptRequest question, byte[] bytes) implements ScriptRequest {

        @Override
        public Map<String, Object> fields() {
            return question.fields();
        }

        @Override
        public String toString() {
            return question.toString();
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

    /** x − x′, where x′ is what so many steps of the process's own optimiser make of x. */
    record Steps(int worker, long round, int count, Map<String, Object> further) implements ScriptRequest {

        public Steps(int worker, long round, int count) {
            this(worker, round, count, Map.of());
        }

        @Override
        public Map<String, Object> fields() {
            Map<String, Object> fields = new HashMap<>(further);
            fields.putAll(Map.of("do", "steps", "worker", worker, "round", round, "count", count));
            return fields;
        }

        @Override
        public String toString() {
            return count + " local steps of worker " + worker + " in round " + round;
        }
    }

    /**
     * The loss and whatever else the process measures, over a part of its data.
     *
     * @param worker whose share; absent: the whole part
     * @param rows at most so many, always the same ones
     */
    record Evaluate(Part part, OptionalInt worker, int rows) implements ScriptRequest {

        /** The training set or the test set. */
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
            return "a look at the model with the " + part.name().toLowerCase(Locale.ROOT) + " data";
        }
    }

    /** A model file of x, as the model's users want it. */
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
