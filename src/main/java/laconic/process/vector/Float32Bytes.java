package laconic.process.vector;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** A range of a vector as float32 in bytes, little-endian. */
public final class Float32Bytes {

    private Float32Bytes() {}

    public static byte[] bytes(float[] vector, int count) {
        ByteBuffer bytes = ByteBuffer.allocate(Float.BYTES * count).order(ByteOrder.LITTLE_ENDIAN);
        bytes.asFloatBuffer().put(vector, 0, count);
        return bytes.array();
    }

    public static float[] of(byte[] bytes) {
        float[] vector = new float[bytes.length / Float.BYTES];
        ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().get(vector);
        return vector;
    }
}
