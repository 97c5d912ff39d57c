package laconic.experiment.data;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Reads one NumPy array of an .npz file as a matrix. The first dimension counts the rows, all others together the columns, in the order of
 * {@code reshape(len(x), -1)}. Source: the documentation of {@code numpy.lib.format}.
 */
final class Npy {
    private static final Map<String, ToDoubleFunction<ByteBuffer>> NUMBERS = Map.ofEntries(
            Map.entry("f8", ByteBuffer::getDouble),
            Map.entry("f4", ByteBuffer::getFloat),
            Map.entry("f2", bytes -> Float.float16ToFloat(bytes.getShort())),
            Map.entry("i8", ByteBuffer::getLong),
            Map.entry("i4", ByteBuffer::getInt),
            Map.entry("i2", ByteBuffer::getShort),
            Map.entry("i1", ByteBuffer::get),
            Map.entry("u8", bytes -> unsigned(bytes.getLong())),
            Map.entry("u4", bytes -> bytes.getInt() & 0xffffffffL),
            Map.entry("u2", bytes -> bytes.getShort() & 0xffff),
            Map.entry("u1", bytes -> bytes.get() & 0xff),
            Map.entry("b1", ByteBuffer::get));

    private static final byte[] MAGIC = "\u0093NUMPY".getBytes(StandardCharsets.ISO_8859_1);
    /** Magic bytes, version, and the length of the header, which has two bytes in version 1 and four later. */
    private static final int BEFORE_HEADER = 10;

    /** The header is the text of a Python dictionary, whose keys may come in any order. */
    private static final Pattern TYPE = key("descr", "['\"]([<>|=]?)(\\w+)['\"]");

    private static final Pattern ORDER = key("fortran_order", "(True|False)");
    private static final Pattern SHAPE = key("shape", "\\(([\\dL, ]*)\\)");

    private final ZipFile zip;
    private final ZipEntry entry;
    private final String type;
    private final ByteOrder order;
    private final boolean transposed;
    private final long[] shape;
    private final int offset;
    private final int rows;
    private final int columns;

    private Npy(ZipFile zip, ZipEntry entry, String header, int offset) {
        this.zip = zip;
        this.entry = entry;
        this.offset = offset;
        Matcher found = TYPE.matcher(header);
        boolean plain = found.find();
        type = plain ? found.group(2) : "a structure";
        order = plain && found.group(1).equals(">") ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN;
        transposed = value(ORDER, header).equals("True");
        shape = Arrays.stream(value(SHAPE, header).split("[L, ]+"))
                .filter(size -> !size.isEmpty())
                .mapToLong(Long::parseLong)
                .toArray();
        rows = Math.toIntExact(shape.length == 0 ? 1 : shape[0]);
        columns = Math.toIntExact(Arrays.stream(shape).skip(1).reduce(1, Math::multiplyExact));
    }

    private static Pattern key(String name, String value) {
        return Pattern.compile("['\"]" + name + "['\"]\\s*:\\s*" + value);
    }

    private static String value(Pattern key, String header) {
        Matcher found = key.matcher(header);
        return found.find() ? found.group(1) : "";
    }

    /**
     * The arrays of an archive. Other entries are left out.
     *
     * @throws ArithmeticException if one has more than 2^31 - 1 rows or columns
     */
    static List<Npy> all(ZipFile zip) throws IOException {
        List<Npy> arrays = new ArrayList<>();
        for (ZipEntry entry : zip.stream().toList()) {
            of(zip, entry).ifPresent(arrays::add);
        }
        return arrays;
    }

    private static Optional<Npy> of(ZipFile zip, ZipEntry entry) throws IOException {
        try (InputStream in = zip.getInputStream(entry)) {
            byte[] begin = in.readNBytes(BEFORE_HEADER);
            if (begin.length < BEFORE_HEADER || !Arrays.equals(begin, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
                return Optional.empty();
            }
            int length = begin[8] & 0xff | (begin[9] & 0xff) << 8;
            int more = begin[6] == 1 ? 0 : 2;
            String header = new String(in.readNBytes(length + more), StandardCharsets.ISO_8859_1);
            return Optional.of(new Npy(zip, entry, header, BEFORE_HEADER + more + length));
        }
    }

    String name() {
        return entry.getName().replaceFirst("\\.npy$", "");
    }

    int rows() {
        return rows;
    }

    int columns() {
        return columns;
    }

    boolean hasNumbers() {
        return NUMBERS.containsKey(type);
    }

    boolean hasWords() {
        return type.matches("[US]\\d+");
    }

    /** Its name, size and type, as messages list it. */
    @Override
    public String toString() {
        return name() + " (" + rows() + " × " + columns() + (hasNumbers() ? "" : hasWords() ? ", words" : ", " + type)
                + ")";
    }

    /** Consumes the element at the buffer's position. */
    private interface Element {
        void at(int row, int column, ByteBuffer bytes);
    }

    /** @throws DataException if they are no finite numbers, or if the file ends before them */
    double[][] numbers() throws IOException {
        ToDoubleFunction<ByteBuffer> next = NUMBERS.get(type);
        if (next == null) {
            throw new DataException(zip.getName() + ": array " + name() + " is of type " + type
                    + (type.equals("O")
                            ? ", Python objects; " + name()
                                    + ".astype(float) makes numbers, .astype(str) labels in words"
                            : "; real numbers of at most 64 bits are needed"));
        }
        checkLength(type.charAt(1) - '0');
        double[][] rows = new double[rows()][columns()];
        each(type.charAt(1) - '0', (i, j, bytes) -> {
            double value = next.applyAsDouble(bytes);
            if (!Double.isFinite(value)) {
                throw new DataException(zip.getName() + ": array " + name() + " holds " + value + " in " + name() + "["
                        + i + "]; finite numbers are needed");
            }
            rows[i][j] = value;
        });
        return rows;
    }

    /** The words of an array of one column. */
    String[] words() throws IOException {
        boolean unicode = type.charAt(0) == 'U';
        int size = (unicode ? 4 : 1) * Integer.parseInt(type.substring(1));
        Charset charset = !unicode
                ? StandardCharsets.UTF_8
                : Charset.forName(order == ByteOrder.BIG_ENDIAN ? "UTF-32BE" : "UTF-32LE");
        checkLength(size);
        String[] words = new String[rows()];
        byte[] word = new byte[size];
        each(size, (i, j, bytes) -> {
            bytes.get(word);
            words[i] = new String(word, charset).replace("\0", "").strip();
        });
        return words;
    }

    private void checkLength(int size) {
        if ((double) rows() * columns() * size > entry.getSize()) {
            throw tooShort();
        }
    }

    private void each(int size, Element element) throws IOException {
        int lines = transposed ? columns() : rows();
        int width = transposed ? rows() : columns();
        byte[] line = new byte[Math.multiplyExact(width, size)];
        try (InputStream in = new BufferedInputStream(zip.getInputStream(entry), DataFile.BUFFER)) {
            in.skipNBytes(offset);
            for (int i = 0; i < lines; i++) {
                if (in.readNBytes(line, 0, line.length) < line.length) {
                    throw tooShort();
                }
                ByteBuffer bytes = ByteBuffer.wrap(line).order(order);
                int column = transposed ? column(i) : 0;
                for (int j = 0; j < width; j++) {
                    if (transposed) {
                        element.at(j, column, bytes);
                    } else {
                        element.at(i, j, bytes);
                    }
                }
            }
        }
    }

    /** Which column comes as number {@code line} where the first index runs fastest. */
    private int column(int line) {
        long column = 0;
        long rest = line;
        for (int d = 1; d < shape.length; d++) {
            column = column * shape[d] + rest % shape[d];
            rest /= shape[d];
        }
        return (int) column;
    }

    private DataException tooShort() {
        return new DataException(zip.getName() + ": array " + name() + " is shorter than it says");
    }

    /** A long without a sign; its last bit, which halving would lose, still decides how the number is rounded. */
    private static double unsigned(long bits) {
        return bits >= 0 ? bits : 2.0 * (bits >>> 1 | bits & 1);
    }
}
