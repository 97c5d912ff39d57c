package laconic.compress;

import java.util.Arrays;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.IndexSet;
import laconic.compress.coding.LevelCode;
import laconic.compress.coding.LevelReader;
import laconic.math.Draw;

/** Decodes a payload to its symbols and encodes them again with the production writers. It also documents the payload grammar. */
final class Transcoder {

    private final Input in;
    private final Output out;

    private Transcoder(byte[] bytes, int dimension) throws DecodeException {
        in = new Input(bytes, dimension, false, new Levels());
        out = new Output(dimension, in.wire);
    }

    static byte[] transcode(byte[] bytes, int dimension, Draw draw) throws DecodeException {
        Transcoder transcoder = new Transcoder(bytes, dimension);
        int kind = bytes[0] & 31;
        transcoder.part(Kind.of(kind), dimension, draw);
        return transcoder.out.sink.toBytes();
    }

    private void nested(int m, Draw draw) throws DecodeException {
        part(Kind.of(in.source.u8() & 31), m, draw);
    }

    private void part(Kind kind, int m, Draw draw) throws DecodeException {
        if (kind == Kind.DENSE) {
            double[] x = new double[m];
            for (int j = 0; j < m; j++) {
                x[j] = in.value();
            }
            DenseCode.write(x, 0, null, m, 1, out);
            return;
        }
        if (kind == Kind.SIGN) {
            sign(m);
            return;
        }
        out.tag(kind);
        switch (kind) {
            case ZERO -> {}
            case INDEXED -> {
                int k = varint();
                nested(k, draw.part(1));
                indexSet(k, m);
            }
            case SUBSET, COMMON_SUBSET -> nested(varint(), draw.part(1));
            case PERMUTED -> {
                int n = varint();
                nested(PermK.positions(varint(), n, m, draw).length, draw.part(1));
            }
            case BERNOULLI -> nested(Bernoulli.positions(m, float64(), draw).length, draw.part(1));
            case LAZY -> nested(m, draw.part(1));
            case SCALED -> {
                value();
                nested(m, draw);
            }
            case BLOCKS -> blocks(m, draw);
            case FRAGMENT -> {
                varint();
                nested(varint(), draw);
            }
            case BLOCK_SIGNS -> planes(m);
            case LOW_RANK_SIGNS -> {
                tiles();
                planes(m);
            }
            case LOW_RANK -> {
                int r = varint();
                for (int i = 0; i < r * (PowerSgd.rows(m) + PowerSgd.cols(m)); i++) {
                    value();
                }
            }
            default -> levels(kind, m);
        }
    }

    private void levels(Kind kind, int m) throws DecodeException {
        switch (kind) {
            case QSGD, NATURAL_DITHERING -> {
                varint();
                value();
            }
            case EXPONENTIAL_DITHERING -> {
                varint();
                float64();
                value();
            }
            case NATURAL -> zigzag();
            case EXPONENTIAL -> {
                float64();
                zigzag();
            }
            case GRID -> {
                int points = varint();
                for (int k = 0; k < points; k++) {
                    float64();
                }
                zigzag();
            }
            case INTEGER -> float64();
            default -> throw new IllegalStateException("no levels in " + kind);
        }
        LevelReader reader = new LevelReader(in.source, m, false);
        int[] coded = new int[reader.symbols()];
        reader.next(coded.length, coded);
        reader.close();
        int[] level = coded;
        if (reader.index() != null) {
            level = new int[m];
            for (int i = 0; i < coded.length; i++) {
                level[reader.index()[i]] = coded[i];
            }
        }
        new LevelCode().write(level, m, out.sink);
    }

    private void sign(int m) throws DecodeException {
        int start = in.source.position();
        double scale = in.value();
        in.source.position(start);
        double[] v = new double[m];
        Kind.SIGN.node().read(in, m, null, v, 0, 1);
        int[] below = new int[(m + 31) / 32];
        int[] zero = new int[below.length];
        for (int j = 0; j < m; j++) {
            below[j / 32] |= (v[j] <= 0 ? 1 : 0) << j;
            zero[j / 32] |= (v[j] == 0 ? 1 : 0) << j;
        }
        SignCode.write(m, scale, below, zero, out);
    }

    private void tiles() throws DecodeException {
        for (int tiles = varint(); tiles > 0; tiles--) {
            varint();
            int[] sides = {varint(), varint()};
            for (int factors = 2 * varint(); factors > 0; factors--) {
                float[] factor = new float[sides[factors % 2]];
                FactorCode.read(in.source, factor, 0, factor.length);
                FactorCode.write(factor, 0, factor.length, out.sink);
            }
        }
    }

    private void planes(int m) throws DecodeException {
        int bits = varint();
        for (int first = 0; first < m; first += BlockSigns.BLOCK) {
            int count = Math.min(BlockSigns.BLOCK, m - first);
            double scale = 1;
            for (int bit = 0; bit < bits && scale > 0; bit++) {
                int head = in.source.u8() | in.source.u8() << 8;
                scale = Float.intBitsToFloat((head & 0x7FFF) << 16);
                int[] below = new int[BlockSignsCode.WORDS];
                int[] zero = new int[BlockSignsCode.WORDS];
                for (int[] mask :
                        head == 0 ? new int[0][] : head < 0x8000 ? new int[][] {below} : new int[][] {below, zero}) {
                    in.source.position(in.source.mask(in.source.position(), count, mask));
                }
                BlockSignsCode.write(
                        scale, count, below, Arrays.equals(zero, new int[zero.length]) ? null : zero, out.sink);
            }
        }
    }

    private void blocks(int m, Draw draw) throws DecodeException {
        int common = varint();
        int count = common == 0 ? varint() : (m - 1) / common + 1;
        int[] size = common == 0 ? new int[count] : BlocksCode.uniform(common, m);
        for (int b = 0; common == 0 && b < count; b++) {
            size[b] = varint();
        }
        for (int b = 0; b < count; b++) {
            nested(size[b], draw.part(b));
        }
    }

    private void indexSet(int k, int m) throws DecodeException {
        int[] index = new int[k];
        IndexSet.Reader reader = new IndexSet.Reader(in.source, k, m);
        reader.read(index, k);
        reader.close(in.source);
        IndexSet.write(index, k, m, out.sink);
    }

    private int varint() throws DecodeException {
        int value = in.source.varint();
        out.sink.varint(value);
        return value;
    }

    private void zigzag() throws DecodeException {
        out.sink.zigzag(in.source.zigzag());
    }

    private double float64() throws DecodeException {
        double value = in.source.float64();
        out.sink.float64(value);
        return value;
    }

    private void value() throws DecodeException {
        out.value(in.value());
    }
}
