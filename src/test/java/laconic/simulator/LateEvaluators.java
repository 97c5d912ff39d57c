package laconic.simulator;

import java.nio.charset.StandardCharsets;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import laconic.compress.coding.Chunks;
import laconic.node.Evaluator;
import laconic.node.Message;
import laconic.node.evaluation.AsyncEvaluator;

/** Creates evaluators for tests that compute a given loss function and answer late. */
final class LateEvaluators {

    private LateEvaluators() {}

    /** Answers each request after two unsuccessful polls. The model file is the numbers as text, one in each chunk. */
    static AsyncEvaluator at(ToDoubleFunction<double[]> loss) {
        return (request, held) -> new AsyncEvaluator.Pending() {
            private final float[] x = held == null ? request.x() : held.floats(0, held.length());
            private int asked;

            @Override
            public Message answer() {
                double[] wide =
                        IntStream.range(0, x.length).mapToDouble(j -> x[j]).toArray();
                return asked++ < 2
                        ? null
                        : new Message.EvaluationResult(
                                request.round(),
                                new Evaluator.Evaluation(loss.applyAsDouble(wide), Double.NaN, Double.NaN));
            }

            @Override
            public AsyncEvaluator.Pending chunk(int index) {
                byte[] text = (x[index] + " ").getBytes(StandardCharsets.US_ASCII);
                return () -> new Message.FileChunk(request.round(), index, x.length, Chunks.Chunk.of(text));
            }
        };
    }
}
