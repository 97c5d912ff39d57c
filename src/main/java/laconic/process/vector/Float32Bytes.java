package laconic.process.vector;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Converts float32 arrays to and from little-endian bytes. */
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
