package laconic.compress;

import static laconic.compress.BlockSigns.BLOCK;

import java.util.Arrays;
import java.util.List;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.Sink;
import laconic.compress.coding.Source;
import laconic.math.Draw;
import laconic.math.FloatProductKernels;
import laconic.math.FloatSignKernels;
import laconic.math.ParallelPasses;
import laconic.math.SignKernels;
import laconic.math.Span;

/**
 * The wire format of {@link BlockSigns}: the number of bits, and for each block that many planes. A plane is a bfloat16 scale and a mask of
 * the entries that are not positive. If some are zero, the scale has its sign bit set, and a mask of the zeros follows. A scale of 0 has no
 * mask, and ends its block.
 */
final class BlockSignsCode implements Code {

    /** The words of a block's mask. */
    static final int WORDS = BLOCK / Integer.SIZE;

    private static final int HAS_ZEROS = 0x8000;
    private static final int INFINITY = 0x7F80;
    private static final int[] NO_ZEROS = new int[WORDS];

    private static final ThreadLocal<float[]> TERMS = ThreadLocal.withInitial(() -> new float[BLOCK]);

    /** The nearest bfloat16 of a finite float32 ≥ 0. */
    static double rounded(double scale) {
        return Float.intBitsToFloat(Float.floatToRawIntBits((float) scale) + 0x8000 & 0xFFFF0000);
    }

    /** Writes a plane of {@code count} entries. {@code zero} is null if none of them is zero. */
    static void write(double scale, int count, int[] below, int[] zero, Sink sink) {
        int head = Float.floatToRawIntBits((float) scale) >>> Short.SIZE | (scale > 0 && zero != null ? HAS_ZEROS : 0);
        sink.u8(head);
        sink.u8(head >>> Byte.SIZE);
        if (scale > 0) {
            sink.mask(below, count);
            if (zero != null) {
                sink.mask(zero, count);
            }
        }
    }

    private static int head(Source source, int at) {
        return source.u8At(at) | source.u8At(at + 1) << Byte.SIZE;
    }

    private static double scale(int head) {
        return Float.intBitsToFloat((head & ~HAS_ZEROS) << Short.SIZE);
    }

    @Override
    public double read(Input in, int m, Draw draw, double[] v, int offset, double rate) throws DecodeException {
        int begin = in.source.position();
        Ranged blocks = ranged(in, m);
        if (v != null) {
            ParallelPasses.each(m, (from, to) -> blocks.addTo(v, offset + from, rate, from, to));
        }
        return (double) Byte.SIZE * (in.source.position() - begin - 1);
    }

    /** Finds where each block begins, and validates the bytes if {@link Input#check} is set. */
    @Override
    public Ranged ranged(Input in, int m) throws DecodeException {
        Source source = in.source;
        int bits = in.count(1, BlockSigns.BITS_MAX);
        int blocks = (m - 1) / BLOCK + 1;
        source.require((long) Short.BYTES * blocks);
        int[] starts = new int[blocks + 1];
        boolean any = false;
        for (int b = 0; b < blocks; b++) {
            int next = bits == 1 ? skipUsual(source, starts, b, blocks - 1) : b;
            any |= next > b;
            b = next;
            starts[b] = source.position();
            int count = Math.min(BLOCK, m - b * BLOCK);
            for (int bit = 0; bit < bits && skipPlane(in, count); bit++) {
                any = true;
            }
        }
        Input.refuseIf(!any, "a zero vector written out");
        starts[blocks] = source.position();
        return new Planes(source.here(), starts, m, bits);
    }

    /**
     * Skips whole blocks of one plane while they have a valid scale and no zeros, and returns the first other block. These have one length,
     * so the processor can read many heads at once.
     */
    private static int skipUsual(Source source, int[] starts, int first, int limit) {
        int length = Short.BYTES + maskBytes(BLOCK);
        int at = source.position();
        int b = first;
        for (int end = Math.min(limit, first + source.remaining() / length); b < end; b++, at += length) {
            int head = head(source, at);
            if (head == 0 || head >= INFINITY) {
                break;
            }
            starts[b] = at;
        }
        source.position(at);
        return b;
    }

    /** Skips one plane. Returns false for a scale of 0, which ends the block. */
    private static boolean skipPlane(Input in, int count) throws DecodeException {
        Source source = in.source;
        int head = source.u8() | source.u8() << Byte.SIZE;
        if (head == 0) {
            return false;
        }
        int masks = source.position();
        int bytes = maskBytes(count) * (head >= HAS_ZEROS ? 2 : 1);
        source.require(bytes);
        source.position(masks + bytes);
        Input.refuseIf(!(Input.finite(scale(head)) > 0), "a scale that is not above zero");
        if (in.check && (head >= HAS_ZEROS || count < BLOCK)) {
            checkMasks(source, masks, count, head >= HAS_ZEROS);
        }
        return true;
    }

    private static void checkMasks(Source source, int at, int count, boolean hasZeros) throws DecodeException {
        int bytes = maskBytes(count);
        int zeros = 0;
        int stray = source.u8At(at + bytes - 1) >>> count - Byte.SIZE * (bytes - 1);
        for (int k = 0; hasZeros && k < bytes; k++) {
            int zero = source.u8At(at + bytes + k);
            zeros += Integer.bitCount(zero);
            stray |= zero & ~source.u8At(at + k);
        }
        Input.refuseIf(stray != 0 || hasZeros && (zeros == 0 || zeros == count), "signs that are not as written");
    }

    private static int maskBytes(int count) {
        return (count + Byte.SIZE - 1) / Byte.SIZE;
    }

    /** @param starts the first byte of each block, and the end of the last one */
    private record Planes(Source source, int[] starts, int m, int bits) implements Ranged {

        @Override
        public SignMessage asSigns() {
            return new SignMessage(Span.all(m), bits, this::visit, List.of());
        }

        private void visit(SignMessage.Visitor visitor) {
            int[] below = new int[WORDS];
            int[] zero = new int[WORDS];
            for (int b = 0; b < starts.length - 1; b++) {
                int count = Math.min(BLOCK, m - b * BLOCK);
                for (int at = starts[b], plane = 0; at < starts[b + 1] && head(source, at) != 0; plane++) {
                    int head = head(source, at);
                    at = source.mask(at + Short.BYTES, count, below);
                    at = head >= HAS_ZEROS ? source.mask(at, count, zero) : at;
                    visitor.plane(b, plane, (short) (head & ~HAS_ZEROS), below, head >= HAS_ZEROS ? zero : null);
                }
            }
        }

        @Override
        public double squaredNorm(int from, int to, boolean countsZeros) {
            double sum = 0;
            for (int b = from / BLOCK; (long) b * BLOCK < to; b++) {
                int head = head(source, starts[b]);
                if (bits > 1 || head >= HAS_ZEROS && !countsZeros) {
                    return Double.NaN;
                }
                int begin = Math.max(from - b * BLOCK, 0);
                int end = Math.min(to - b * BLOCK, BLOCK);
                sum += scale(head) * scale(head) * (end - begin - (head >= HAS_ZEROS ? zeros(b, begin, end) : 0));
            }
            return sum;
        }

        /** Counts the zeros among the entries from {@code begin} to {@code end} − 1 of a block that has some. */
        private int zeros(int b, int begin, int end) {
            int mask = starts[b + 1] - maskBytes(Math.min(BLOCK, m - b * BLOCK));
            int count = 0;
            for (int k = begin / Byte.SIZE; k < maskBytes(end); k++) {
                for (int left = source.u8At(mask + k); left != 0; left &= left - 1) {
                    int j = k * Byte.SIZE + Integer.numberOfTrailingZeros(left);
                    count += j >= begin && j < end ? 1 : 0;
                }
            }
            return count;
        }

        /** The sum of two float32 numbers has the same bits as their float64 sum, rounded. So one plane needs no float64. */
        @Override
        public void addTo(float[] v, int at, double rate, int from, int to) {
            if (bits > 1 || Math.abs(rate) != 1) {
                Ranged.super.addTo(v, at, rate, from, to);
                return;
            }
            FloatSignKernels kernels = FloatSignKernels.of(m);
            for (int b = from / BLOCK; (long) b * BLOCK < to; b++) {
                int head = head(source, starts[b]);
                int first = b * BLOCK;
                float step = (float) (rate * scale(head));
                if (head != 0 && head < HAS_ZEROS && first >= from && to - first >= BLOCK) {
                    source.addSigns(kernels, starts[b] + Short.BYTES, step, v, at + first - from);
                } else if (head != 0) {
                    int begin = Math.max(from - first, 0);
                    addPart(b, step, begin, Math.min(to - first, BLOCK), v, at + first + begin - from);
                }
            }
        }

        /** Adds the entries from {@code begin} to {@code end} − 1 of a block, which may have zeros, or be short. */
        private void addPart(int b, float step, int begin, int end, float[] v, int at) {
            int count = Math.min(BLOCK, m - b * BLOCK);
            int mask = starts[b] + Short.BYTES;
            float[] terms = TERMS.get();
            if (count == BLOCK) {
                Arrays.fill(terms, 0);
                source.addSigns(FloatSignKernels.of(m), mask, step, terms, 0);
            } else {
                for (int j = begin; j < end; j++) {
                    terms[j] = (source.u8At(mask + j / Byte.SIZE) >> j % Byte.SIZE & 1) == 0 ? step : -step;
                }
            }
            for (int k = 0, zeros = mask + maskBytes(count); zeros + k < starts[b + 1]; k++) {
                for (int left = source.u8At(zeros + k); left != 0; left &= left - 1) {
                    terms[k * Byte.SIZE + Integer.numberOfTrailingZeros(left)] = -0f; // It changes no sum.
                }
            }
            FloatProductKernels.of(m).add(1, terms, begin, end - begin, v, at);
        }

        @Override
        public void addTo(double[] v, int at, double rate, int from, int to) {
            SignKernels kernels = SignKernels.of(m);
            int[] below = new int[WORDS];
            int[] zero = new int[WORDS];
            for (int b = from / BLOCK; (long) b * BLOCK < to; b++) {
                int first = b * BLOCK;
                int count = Math.min(BLOCK, m - first);
                int begin = Math.max(from, first) - first;
                int end = Math.min(to - first, count);
                for (int plane = starts[b]; plane < starts[b + 1] && head(source, plane) != 0; ) {
                    int head = head(source, plane);
                    plane = source.mask(plane + Short.BYTES, count, below);
                    plane = head >= HAS_ZEROS ? source.mask(plane, count, zero) : plane;
                    int[] zeros = head >= HAS_ZEROS ? zero : NO_ZEROS;
                    int target = at + first + begin - from;
                    if (end - begin == BLOCK) {
                        long step = Double.doubleToRawLongBits(rate * scale(head));
                        kernels.addSigns(below, zeros, 0, WORDS, step, v, target);
                    } else {
                        new Signs(scale(head), below, zeros, 0).addTo(v, target, rate, begin, end);
                    }
                }
            }
        }
    }
}
