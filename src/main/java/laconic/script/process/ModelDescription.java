package laconic.script.process;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalDouble;
import java.util.stream.DoubleStream;
import laconic.math.ModelLayer;
import laconic.math.SeededRandomness;
import laconic.node.event.Devices.Device;
import laconic.script.vector.Precision;
import laconic.script.vector.StoredVector;

/**
 * The layers, data sizes and initial parameters of a script's model, as its process reports them at the start.
 *
 * @param layers the parts of x in their order, without gaps
 * @param unstacked the same parts, where a stack of matrices has the rows of these matrices, as a layer of experts needs it
 * @param rows each worker's number of training rows, in worker order
 * @param test rows of the test set; 0 if there is none
 * @param state how many numbers besides x a worker carries from one step to the next
 * @param digest a hash of the layers, the shares and a few rows of data, by which members compare their models
 * @param software the framework and its version
 * @param start the run's stored x⁰, or else the script's; null except for the first process of a JVM
 * @param loop whether the script has its own training loop. Its replies then depend on its state, and it evaluates the model itself
 * @param ends whether that loop ends by itself, as after some epochs
 * @param evaluates false for a loop without a function {@code evaluate}
 * @param countsBatches whether that loop's rounds count batches, not optimizer steps. It gets automatic settings only if it asks for them
 * @param ownPace whether that loop has {@code pace="own"}, and other workers beside it
 * @param ownData whether that loop has {@code data="own"}
 * @param hasClosure whether that loop calls {@code optimizer.step(closure)}, and so can give gradients
 * @param learningRate of such a loop's optimizer; else empty
 * @param memory the process's memory use in bytes; 0 if not reported
 * @param leastMemory the bytes that a training loop certainly needs for itself when it trains; 0 if not reported
 * @param moments of a training loop's optimizers
 * @param hasFloat64 whether a training loop has a float64 parameter
 * @param precision in which the process exchanges its parameters
 * @param device where the process computes
 */
public record ModelDescription(
        List<ModelLayer> layers,
        List<ModelLayer> unstacked,
        List<Integer> rows,
        int test,
        int state,
        String digest,
        String software,
        StoredVector start,
        boolean loop,
        boolean ends,
        boolean evaluates,
        boolean countsBatches,
        boolean ownPace,
        boolean ownData,
        boolean hasClosure,
        OptionalDouble learningRate,
        long memory,
        long leastMemory,
        Moments moments,
        boolean hasFloat64,
        Precision precision,
        Device device) {

    /** The bytes of the moments in a saved state, as far as they are known before the first step. */
    public record Moments(long least, long likely) {}

    /** The most parameters of a model that is held in one array. */
    public static final int ARRAY_MAX = Integer.MAX_VALUE - VectorTransfer.BLOCK * 2;

    /** A tensor of three dimensions is taken for a convolution if its last one is no longer than this. */
    private static final int KERNEL_MAX = 31;

    /** A hash of the model, of initial parameters and of the data, which members compare. */
    public String digestWith(StoredVector initial) {
        return digest(digest, initial);
    }

    static String digest(String ofModel, StoredVector initial) {
        return HexFormat.of()
                .toHexDigits(SeededRandomness.mix(initial.digest()) + HexFormat.fromHexDigitsToLong(ofModel));
    }

    /** Whether a process with the other model may replace this one's process. */
    boolean isCompatibleWith(ModelDescription other) {
        return layers.equals(other.layers)
                && digest.equals(other.digest)
                && state == other.state
                && precision == other.precision;
    }

    /** ROCm's devices have that name, too. Apple's GPUs share the host's memory, and lack float64. */
    boolean isOnCuda() {
        return device.name().startsWith("cuda");
    }

    /** The number of coordinates d of x. */
    public long dimension() {
        return layers.getLast().span().to();
    }

    /** Describes the first layer in which the other model differs; null if all are equal. */
    String difference(ModelDescription other) {
        for (int k = 0; k < Math.max(layers.size(), other.layers.size()); k++) {
            if (!layer(k).equals(other.layer(k))) {
                return "it trains " + other.layer(k) + " where the first process trains " + layer(k);
            }
        }
        return precision == other.precision ? null : "only one of it and the first process has float64 parameters";
    }

    private String layer(int k) {
        return k < layers.size()
                ? layers.get(k).name() + " (" + layers.get(k).rows() + "x"
                        + layers.get(k).cols() + ")"
                : "nothing more";
    }

    /** Parses the reply to {@code begin}. */
    static ModelDescription of(JsonNode begun, Precision precision, StoredVector start) {
        List<ModelLayer> layers = new ArrayList<>();
        List<ModelLayer> unstacked = new ArrayList<>();
        long offset = 0;
        for (JsonNode layer : begun.get("layers")) {
            JsonNode shape = layer.get("shape");
            long size = shape.valueStream().mapToLong(JsonNode::longValue).reduce(1, (a, b) -> a * b);
            long rows = shape.size() > 1 ? shape.get(0).longValue() : 1;
            layers.add(new ModelLayer(layer.get("name").textValue(), offset, rows, size / rows));
            boolean isStack = shape.size() == 3 && shape.get(2).longValue() > KERNEL_MAX;
            long allRows = isStack ? rows * shape.get(1).longValue() : rows;
            unstacked.add(new ModelLayer(layer.get("name").textValue(), offset, allRows, size / allRows));
            offset += size;
        }
        return new ModelDescription(
                List.copyOf(layers),
                List.copyOf(unstacked),
                begun.get("rows").valueStream().map(JsonNode::intValue).toList(),
                begun.get("test").intValue(),
                begun.get("state").intValue(),
                begun.get("digest").textValue(),
                begun.get("software").textValue(),
                start,
                begun.path("loop").asBoolean(),
                begun.path("ends").asBoolean(),
                begun.path("evaluates").asBoolean(true),
                begun.path("batches").asBoolean(),
                begun.path("deals").asBoolean(),
                begun.path("own_data").asBoolean(),
                begun.has("closure_rate"),
                DoubleStream.of(begun.path("closure_rate").asDouble())
                        .filter(rate -> rate > 0)
                        .findAny(),
                begun.path("memory").asLong(),
                begun.path("least_memory").asLong(),
                new Moments(
                        begun.path("least_moments").asLong(),
                        begun.path("likely_moments").asLong()),
                begun.path("float64").asBoolean(),
                precision,
                new Device(
                        begun.path("device").asText(""), begun.path("device_id").asText("")));
    }
}
