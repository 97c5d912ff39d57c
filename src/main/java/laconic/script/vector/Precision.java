package laconic.script.vector;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import laconic.math.Float32Summary;
import laconic.math.Kernels;

/**
 * The type in which a script's process and this JVM exchange parameters, with the arithmetic of that type. The methods with a
 * {@link ScratchBlock} work on its first {@code count} <b>values</b>: those of {@code narrow} for float32, and of {@code wide} for float64.
 */
public enum Precision {
    FLOAT32,
    FLOAT64;

    /** The size of a number. */
    public int bytes() {
        return this == FLOAT32 ? Float.BYTES : Double.BYTES;
    }

    /** values := the coordinates of x from {@code from} on. */
    public void read(Parameters x, long from, ScratchBlock block, int count) {
        if (this == FLOAT32) {
            x.read(from, count, block.narrow, 0);
        } else {
            x.read(from, count, block.wide, 0);
        }
    }

    /** values := the source's numbers from {@code position} on. */
    public void get(Numbers source, long position, ScratchBlock block, int count) {
        if (this == FLOAT32) {
            source.get(position, block.narrow, 0, count);
        } else {
            source.get(position, block.wide, 0, count);
        }
    }

    /** values := values − the source's numbers from {@code position} on. */
    public void subtract(Numbers source, long position, ScratchBlock block, int count) {
        if (this == FLOAT32) {
            source.get(position, block.other, 0, count);
            for (int j = 0; j < count; j++) {
                block.narrow[j] -= block.other[j];
            }
        } else {
            source.get(position, block.otherWide, 0, count);
            for (int j = 0; j < count; j++) {
                block.wide[j] -= block.otherWide[j];
            }
        }
    }

    /** Writes the values to the target from {@code position} on. */
    public void put(Numbers target, long position, ScratchBlock block, int count) {
        if (this == FLOAT32) {
            target.put(position, block.narrow, 0, count);
        } else {
            target.put(position, block.wide, 0, count);
        }
    }

    /** values := {@code wide}, rounded. */
    public void round(Kernels kernels, ScratchBlock block, int count) {
        if (this == FLOAT32) {
            kernels.narrow(block.wide, 0, count, block.narrow, 0);
        }
    }

    /** Writes the values to an array from {@code at} on. Returns whether all are finite. */
    public boolean widen(Kernels kernels, ScratchBlock block, int count, double[] into, int at) {
        if (this == FLOAT32) {
            return new Float32Summary(kernels.widen(block.narrow, 0, count, into, at)).finite();
        }
        System.arraycopy(block.wide, 0, into, at, count);
        return Arrays.stream(block.wide, 0, count).allMatch(Double::isFinite);
    }

    /** The coordinates {@code from} … {@code from + count} − 1 of x as little-endian numbers. */
    public byte[] encode(Parameters x, long from, int count) {
        ByteBuffer encoded = ByteBuffer.allocate(bytes() * count).order(ByteOrder.LITTLE_ENDIAN);
        if (this == FLOAT32) {
            float[] numbers = new float[count];
            x.read(from, count, numbers, 0);
            encoded.asFloatBuffer().put(numbers);
        } else {
            double[] numbers = new double[count];
            x.read(from, count, numbers, 0);
            encoded.asDoubleBuffer().put(numbers);
        }
        return encoded.array();
    }
}
