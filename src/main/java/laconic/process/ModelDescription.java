package laconic.process;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import laconic.objective.Layer;
import laconic.process.vector.StoredVector;

/**
 * What a process says of its model when it begins.
 *
 * @param layers the parts of x in their order, without gaps
 * @param rows how many rows of the training set each worker has, in worker order
 * @param test rows of the test set; 0 where there is none
 * @param state how many numbers besides x a worker's step needs from its last one
 * @param digest equal where members have the same layers, shares and, by a few rows, data
 * @param software what computes, with its version
 * @param start x⁰; null but for the first process of a JVM
 * @param loop whether the script has a training loop of its own: then its answers depend on its past, and it evaluates the model itself
 * @param ends whether that loop is over by itself, as after some epochs
 * @param memory that the process takes, in bytes; 0 where it does not say
 */
public record ModelDescription(
        List<Layer> layers,
        List<Integer> rows,
        int test,
        int state,
        String digest,
        String software,
        StoredVector start,
        boolean loop,
        boolean ends,
        long memory) {

    /** What an array can hold. */
    static final int DIMENSION_MAX = Integer.MAX_VALUE - VectorTransfer.BLOCK * 2;

    /** Whether another process may take this one's place. */
    boolean isLike(ModelDescription other) {
        return layers.equals(other.layers) && digest.equals(other.digest) && state == other.state;
    }

    /** The number of coordinates d of x. */
    public int dimension() {
        Layer last = layers.get(layers.size() - 1);
        return last.offset() + last.size();
    }

    /** The first layer in which another process's model differs, in words; null where all are the same. */
    String difference(ModelDescription other) {
        for (int k = 0; k < Math.max(layers.size(), other.layers.size()); k++) {
            if (!layer(k).equals(other.layer(k))) {
                return "it trains " + other.layer(k) + " where the first process trains " + layer(k);
            }
        }
        return null;
    }

    private String layer(int k) {
        return k < layers.size()
                ? layers.get(k).name() + " (" + layers.get(k).rows() + "x"
                        + layers.get(k).cols() + ")"
                : "nothing more";
    }

    /** What a process answered to its first question. */
    static ModelDescription of(JsonNode begun, StoredVector start) {
        List<Layer> layers = new ArrayList<>();
        int offset = 0;
        for (JsonNode layer : begun.get("layers")) {
            JsonNode shape = layer.get("shape");
            int size = 1;
            for (JsonNode length : shape) {
                size *= length.intValue();
            }
            int rows = shape.size() > 1 ? shape.get(0).intValue() : 1;
            layers.add(new Layer(layer.get("name").textValue(), offset, rows, size / rows));
            offset += size;
        }
        List<Integer> rows = new ArrayList<>();
        begun.get("rows").forEach(each -> rows.add(each.intValue()));
        return new ModelDescription(
                List.copyOf(layers),
                List.copyOf(rows),
                begun.get("test").intValue(),
                begun.get("state").intValue(),
                begun.get("digest").textValue(),
                begun.get("software").textValue(),
                start,
                begun.path("loop").asBoolean(),
                begun.path("ends").asBoolean(),
                begun.path("memory").asLong());
    }
}
