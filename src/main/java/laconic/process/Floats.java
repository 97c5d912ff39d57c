package laconic.process;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** A range of a vector as float32 in bytes, little-endian. */
final class Floats {

    private Floats() {}

    static byte[] bytes(float[] vector, int count) {
        ByteBuffer bytes = ByteBuffer.allocate(Float.BYTES * count).order(ByteOrder.LITTLE_ENDIAN);
        bytes.asFloatBuffer().put(vector, 0, count);
        return bytes.array();
    }

    static float[] of(byte[] bytes) {
        float[] vector = new float[bytes.length / Float.BYTES];
        ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().get(vector);
        return vector;
    }
}
