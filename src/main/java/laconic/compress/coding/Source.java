package laconic.compress.coding;

import laconic.math.Float32Summary;
import laconic.math.FloatSignKernels;
import laconic.math.Kernels;

/** Reads from received bytes the numbers that {@link Sink} writes, and refuses every read beyond the end. */
public final class Source {

    final byte[] bytes;
    int position;

    public Source(byte[] bytes) {
        this.bytes = bytes;
    }

    public int position() {
        return position;
    }

    /** Another cursor at the same place. */
    public Source here() {
        Source other = new Source(bytes);
        other.position = position;
        return other;
    }

    /** Moves the cursor to an earlier position, or over bytes that {@link #require} has found present. */
    public void position(int position) {
        this.position = position;
    }

    public int remaining() {
        return bytes.length - position;
    }

    /** Throws unless {@code count} more bytes remain. Call before every allocation. */
    public void require(long count) throws DecodeException {
        if (count > remaining()) {
            throw new DecodeException("the message ends at byte " + bytes.length + " where " + count
                    + " more bytes were due from byte " + position);
        }
    }

    public int u8() throws DecodeException {
        require(1);
        return bytes[position++] & 0xFF;
    }

    /** A varint in 0 … 2^31-1, in its shortest form. */
    public int varint() throws DecodeException {
        int value = varint32();
        if (value < 0) {
            throw new DecodeException("a count above 2^31 - 1 at byte " + position);
        }
        return value;
    }

    private int varint32() throws DecodeException {
        int value = 0;
        for (int shift = 0; ; shift += 7) {
            int next = u8();
            if (shift == 28 && next > 0x0F || next == 0 && shift > 0) {
                throw new DecodeException("a number that is too long at byte " + position);
            }
            value |= (next & 0x7F) << shift;
            if (next < 0x80) {
                return value;
            }
        }
    }

    public int zigzag() throws DecodeException {
        int value = varint32();
        return value >>> 1 ^ -(value & 1);
    }

    /** Reads what {@link Sink#ints} wrote. */
    public void ints(int[] words, int count) throws DecodeException {
        require(4L * count);
        for (int w = 0; w < count; w++) {
            words[w] = (int) Sink.INT.get(bytes, position + 4 * w);
        }
        position += 4 * count;
    }

    /** Reads what {@link Sink#mask} wrote at a position, without moving the cursor. Returns the position behind it. */
    public int mask(int at, int count, int[] words) {
        int whole = count / Integer.SIZE;
        for (int w = 0; w < whole; w++) {
            words[w] = (int) Sink.INT.get(bytes, at + 4 * w);
        }
        int length = (count + Byte.SIZE - 1) / Byte.SIZE;
        for (int k = 4 * whole; k < length; k++) {
            words[whole] = (k % 4 == 0 ? 0 : words[whole]) | u8At(at + k) << Byte.SIZE * k;
        }
        return at + length;
    }

    public float float32() throws DecodeException {
        require(4);
        position += 4;
        return float32At(position - 4);
    }

    /** Scans the next {@code count} floats, which {@link #require} has found present, and advances past them. */
    public Float32Summary scanFloats(int count) {
        int start = position;
        position += 4 * count;
        return new Float32Summary(Kernels.over(count, (kernels, j, n) -> kernels.scan(bytes, start + 4 * j, n)));
    }

    /** Adds rate times the next {@code count} floats to the entries of v from {@code to} on, and advances past them. */
    public void add(int count, double rate, double[] v, int to) {
        int start = position;
        position += 4 * count;
        Kernels.over(count, (kernels, j, n) -> kernels.add(bytes, start + 4 * j, n, rate, v, to + j));
    }

    /** Adds floats from the {@code index}-th following one on. The cursor does not move, so several threads may call this. */
    public void add(int index, int count, double rate, double[] v, int to) {
        Kernels.of(remaining() / 4).add(bytes, position + 4 * index, count, rate, v, to);
    }

    /** Adds ± a step for each bit of a block's {@link #mask}. The cursor does not move. */
    public void addSigns(FloatSignKernels kernels, int at, float step, float[] v, int to) {
        kernels.addSigns(bytes, at, step, v, to);
    }

    public double float64() throws DecodeException {
        require(8);
        position += 8;
        return float64At(position - 8);
    }

    /** The byte at a position that {@link #require} has found present. */
    public int u8At(int at) {
        return bytes[at] & 0xFF;
    }

    /** The float at a byte position that {@link #require} has found present. */
    public float float32At(int at) {
        return Float.intBitsToFloat((int) Sink.INT.get(bytes, at));
    }

    /** The double at a byte position that {@link #require} has found present. */
    public double float64At(int at) {
        return Double.longBitsToDouble((long) Sink.LONG.get(bytes, at));
    }
}
