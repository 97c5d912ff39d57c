package laconic.report;

import static laconic.report.directory.ModelFiles.littleEndian;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import laconic.node.Column;
import laconic.node.Row;
import laconic.node.event.Logged;
import laconic.report.directory.LoggedCsv;
import laconic.report.directory.RoundsCsv;

/**
 * Writes a TensorBoard event file during a run. Each known value of an evaluated round is one scalar, with its {@code rounds.csv} column as
 * the name and the round as the step. Each value of {@code logged.csv} is one scalar too, with the script's step.
 *
 * <p>Each file begins a session at step 0, so TensorBoard drops all points of the directory's earlier files. A later step would not do: rounds
 * and the script's steps share one axis. So the file of a run that was resumed has its earlier points again.
 *
 * <p>Records are TFRecords (length, masked CRC-32C of the length, data, masked CRC-32C of the data; all little-endian),
 * each one {@code tensorflow.Event} in the protocol buffers' wire format. Values are float32, as TensorBoard keeps scalars.
 */
final class EventFile implements Closeable {

    private static final String PREFIX = "events.out.tfevents.";
    private static final String SUFFIX = ".laconic";
    private static final double NANOS = 1e9;
    private static final int VARINT = 0;
    private static final int FIXED64 = 1;
    private static final int BYTES = 2;
    private static final int FIXED32 = 5;

    private static final int SESSION_START = 1;

    private final Path file;
    private final OutputStream out;
    private final Clock clock;
    /** The wall-clock time of the rows' time 0, in seconds; NaN before the first row. */
    private double started = Double.NaN;

    /**
     * Starts {@code events.out.tfevents.SECONDS.laconic} in a run directory; TensorBoard reads all such files of a directory
     * as one run.
     *
     * @param clock dates the first row; later rows follow by their own times
     */
    EventFile(Path directory, Clock clock) throws IOException {
        this.clock = clock;
        file = directory.toAbsolutePath().resolve(PREFIX + clock.instant().getEpochSecond() + SUFFIX);
        out = Files.newOutputStream(file, StandardOpenOption.CREATE_NEW);
        Fields version = event(now());
        version.bytes(3, "brain.Event:2".getBytes(StandardCharsets.UTF_8));
        write(version);
        Fields start = new Fields();
        start.varint(1, SESSION_START);
        Fields session = event(now());
        session.varint(2, 0);
        session.bytes(7, start.toByteArray());
        write(session);
    }

    /**
     * Begins the curves with what the run has recorded so far. Then deletes the run's earlier event files, whose points TensorBoard drops.
     *
     * @param last the newest row, which gets the present time; null if there is none
     */
    void appendEarlier(Row last, LoggedCsv logged) throws IOException {
        if (last != null) {
            started = now() - last.get(Column.TIME_S);
            RoundsCsv.forEach(file.resolveSibling("rounds.csv"), this::append);
            started = Double.NaN;
        }
        logged.forEach(line -> append(List.of(line)));
        try (DirectoryStream<Path> all = Files.newDirectoryStream(file.getParent(), PREFIX + "*" + SUFFIX)) {
            for (Path each : all) {
                if (!each.equals(file)) {
                    Files.deleteIfExists(each);
                }
            }
        }
    }

    /** Appends logged numbers. Each worker has a curve of its own, because TensorBoard drops the points after a step that goes back. */
    void append(List<Logged.Line> lines) throws IOException {
        for (Logged.Line line : lines) {
            Fields summary = new Fields();
            line.numbers()
                    .forEach((name, value) ->
                            summary.bytes(1, scalar(name + "/worker " + line.worker(), value.floatValue())));
            Fields event = event(now());
            event.varint(2, line.step());
            event.bytes(5, summary.toByteArray());
            write(event);
        }
    }

    private static byte[] scalar(String name, float number) {
        Fields value = new Fields();
        value.bytes(1, name.getBytes(StandardCharsets.UTF_8));
        value.fixed32(2, Float.floatToIntBits(number));
        return value.toByteArray();
    }

    /** Appends one row, unbuffered. */
    void append(Row row) throws IOException {
        if (Double.isNaN(started)) {
            started = now() - row.get(Column.TIME_S);
        }
        Fields event = event(started + row.get(Column.TIME_S));
        event.varint(2, row.round());
        Fields summary = new Fields();
        Map<String, String> cells = RoundsCsv.cells(row);
        cells.keySet().removeAll(List.of(Column.ROUND.key(), Column.TIME_S.key()));
        cells.values().removeIf(String::isEmpty);
        cells.forEach((key, cell) -> summary.bytes(1, scalar(key, Float.parseFloat(cell))));
        event.bytes(5, summary.toByteArray());
        write(event);
    }

    private double now() {
        Instant now = clock.instant();
        return now.getEpochSecond() + now.getNano() / NANOS;
    }

    private static Fields event(double time) {
        Fields event = new Fields();
        event.fixed64(1, Double.doubleToLongBits(time));
        return event;
    }

    private void write(Fields event) throws IOException {
        byte[] data = event.toByteArray();
        byte[] length = littleEndian(8).putLong(data.length).array();
        out.write(littleEndian(16 + data.length)
                .put(length)
                .putInt(maskedCrc(length))
                .put(data)
                .putInt(maskedCrc(data))
                .array());
    }

    @Override
    public void close() throws IOException {
        out.close();
    }

    /** The CRC rotated and shifted, so that a CRC over data that hold CRCs is not degenerate. */
    private static int maskedCrc(byte[] data) {
        CRC32C crc = new CRC32C();
        crc.update(data);
        return Integer.rotateRight((int) crc.getValue(), 15) + 0xa282ead8;
    }

    /** A protocol buffers message: its fields in the order in which they are put. */
    private static final class Fields extends ByteArrayOutputStream {

        void varint(int field, long value) {
            tag(field, VARINT);
            varint(value);
        }

        void fixed64(int field, long bits) {
            tag(field, FIXED64);
            writeBytes(littleEndian(8).putLong(bits).array());
        }

        void bytes(int field, byte[] bytes) {
            tag(field, BYTES);
            varint(bytes.length);
            writeBytes(bytes);
        }

        void fixed32(int field, int bits) {
            tag(field, FIXED32);
            writeBytes(littleEndian(4).putInt(bits).array());
        }

        private void tag(int field, int type) {
            varint((long) field << 3 | type);
        }

        private void varint(long value) {
            long rest = value;
            while ((rest & ~0x7fL) != 0) {
                write((int) (rest & 0x7f | 0x80));
                rest >>>= 7;
            }
            write((int) rest);
        }
    }
}
