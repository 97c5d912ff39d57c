package laconic.process;

import java.nio.ByteBuffer;

/** A vector as float32 in the bytes of a call. */
final class Floats {

    private Floats() {}

    static byte[] bytes(float[] vector) {
        ByteBuffer bytes = ByteBuffer.allocate(Math.multiplyExact(Float.BYTES, vector.length));
        bytes.asFloatBuffer().put(vector);
        return bytes.array();
    }

    static byte[] bytes(double[] vector) {
        ByteBuffer bytes = ByteBuffer.allocate(Math.multiplyExact(Float.BYTES, vector.length));
        for (double number : vector) {
            bytes.putFloat((float) number);
        }
        return bytes.array();
    }

    static float[] of(byte[] bytes) {
        float[] vector = new float[bytes.length / Float.BYTES];
        ByteBuffer.wrap(bytes).asFloatBuffer().get(vector);
        return vector;
    }
}
