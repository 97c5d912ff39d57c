package laconic.method.split;

import java.util.List;
import java.util.function.UnaryOperator;
import laconic.math.StateVector;
import laconic.objective.Layer;

/**
 * Stores a peer's last step d of all its matrices, in a byte for each entry. A row has a scale, and then four entries in each number.
 *
 * <p>All rows share one array, because Java rounds each large array up to whole regions of its heap.
 */
final class LastSteps {

    /** A byte has a sign and a magnitude. With the magnitude 127, four bytes could be a NaN, whose bits a copy may change. */
    private static final int MAGNITUDE_MAX = 126;

    private static final int SIGN = 0x80;

    /** The value of each byte. */
    private static final float[] LEVELS = new float[2 * SIGN];

    static {
        for (int code = 0; code < LEVELS.length; code++) {
            LEVELS[code] = code < SIGN ? code : SIGN - code;
        }
    }

    private final float[] numbers;
    private int used;

    LastSteps(List<Layer> matrices, UnaryOperator<StateVector> kept) {
        int length = matrices.stream()
                .mapToInt(each -> each.rows() * rowLength(each.cols()))
                .sum();
        numbers = kept.apply(StateVector.packedZeros(length)).floats();
    }

    private static int rowLength(int columns) {
        return 1 + (columns + Float.BYTES - 1) / Float.BYTES;
    }

    /** Call it once for each matrix. */
    Matrix next(Layer layer) {
        Matrix matrix = new Matrix(used, layer.cols());
        used += layer.rows() * rowLength(layer.cols());
        return matrix;
    }

    /** The rows of one matrix. Several threads may use different rows. */
    final class Matrix {
        private final int offset;
        private final int columns;

        private Matrix(int offset, int columns) {
            this.offset = offset;
            this.columns = columns;
        }

        private int start(int row) {
            return offset + row * rowLength(columns);
        }

        /** Writes a row, times a factor. */
        void read(int row, float factor, float[] into, int at) {
            int start = start(row);
            float scale = factor * numbers[start];
            for (int j = 0; j < columns; j++) {
                int four = Float.floatToRawIntBits(numbers[start + 1 + j / Float.BYTES]);
                into[at + j] = scale * LEVELS[four >>> Byte.SIZE * (j % Float.BYTES) & 0xff];
            }
        }

        void write(int row, float[] step, int at) {
            int largestBits = 0;
            for (int j = at; j < at + columns; j++) {
                largestBits = Math.max(largestBits, Float.floatToRawIntBits(step[j]) & Integer.MAX_VALUE);
            }
            float scale = Math.max(Float.MIN_NORMAL, Float.intBitsToFloat(largestBits) / MAGNITUDE_MAX);
            float inverse = 1 / scale;
            int start = start(row);
            numbers[start] = scale;
            for (int j = 0; j < columns; j += Float.BYTES) {
                int four = 0;
                for (int k = 0; k < Float.BYTES && j + k < columns; k++) {
                    four |= code(inverse * step[at + j + k]) << Byte.SIZE * k;
                }
                numbers[start + 1 + j / Float.BYTES] = Float.intBitsToFloat(four);
            }
        }
    }

    private static int code(float level) {
        int sign = Float.floatToRawIntBits(level) >> Integer.SIZE - 1 & SIGN;
        return sign | (int) (Math.abs(level) + 0.5f);
    }
}
