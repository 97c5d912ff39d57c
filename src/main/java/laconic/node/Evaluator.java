package laconic.node;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/** Computes a model's loss, gradient norm and accuracy on the server or coordinator, over all workers' data in worker order. */
@FunctionalInterface
public interface Evaluator {

    /** Evaluates the model x, of shape (d). */
    Evaluation at(double[] x);

    /**
     * @param loss f(x)
     * @param gradNormSq ‖∇f(x)‖²
     * @param accuracy on the test set, NaN without one
     * @param further the problem's custom metrics, by column name; the names are {@linkplain Column#isFree free}
     */
    record Evaluation(double loss, double gradNormSq, double accuracy, SortedMap<String, Double> further) {

        /** The key in {@code further} that marks an evaluation without a loss. Frames always have a loss field. */
        private static final String NO_LOSS = "no_loss";

        public Evaluation(double loss, double gradNormSq, double accuracy) {
            this(loss, gradNormSq, accuracy, Collections.emptySortedMap());
        }

        public static Evaluation withoutLoss(double accuracy, SortedMap<String, Double> further) {
            SortedMap<String, Double> all = new TreeMap<>(further);
            all.put(NO_LOSS, 1.0);
            return new Evaluation(Double.NaN, Double.NaN, accuracy, all);
        }

        /** Whether the loss is NaN or beyond float32. Workers whose values overflow float32 may decline long before it is infinite. */
        public boolean hasDiverged() {
            return !Float.isFinite((float) loss) && !further.containsKey(NO_LOSS);
        }

        public void writeTo(Row row) {
            row.set(Column.LOSS, loss).set(Column.GRAD_NORM_SQ, gradNormSq).set(Column.ACCURACY, accuracy);
            further.forEach((name, value) -> {
                if (!name.equals(NO_LOSS)) {
                    row.set(name, value);
                }
            });
        }
    }
}
