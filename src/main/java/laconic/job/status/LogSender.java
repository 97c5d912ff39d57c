package laconic.job.status;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import laconic.network.call.RunCall;
import laconic.report.directory.LoggedCsv;
import laconic.report.directory.RunDirectory;

/** The leader's end of {@code laconic logs}: sends one file of the run directory, and then what is added to that file. */
public final class LogSender implements Closeable {

    /** Each message begins with one of these. The order is the format. */
    enum Tag {
        /** The file follows from its first byte. */
        BEGIN,
        /** A length, and so many bytes. Without bytes it is a heartbeat. */
        BYTES,
        /** Nothing more will come. */
        END,
        /** A sentence. */
        REFUSAL
    }

    static final String LOG = "log.txt";
    static final int PIECE_BYTES = 1 << 16;

    private static final long PAUSE_MILLIS = 1000;

    private final Path file;
    private final DataOutputStream out;

    /** Null until the file exists. It stays open, because a file system may give a closed file's key to a later file. */
    private InputStream bytes;

    private Object fileKey;
    private long sent;

    private LogSender(Path file, DataOutputStream out) {
        this.file = file;
        this.out = out;
    }

    /**
     * The request says whether to follow the file. For {@link RunCall#LOG} it then says whether the numbers are meant, and else the worker.
     *
     * @param closed opens when the term ends
     * @param hasSuccessor whether the run then goes on under another leader
     */
    public static void serve(
            RunCall call,
            DataInputStream in,
            DataOutputStream out,
            Path directory,
            CountDownLatch closed,
            BooleanSupplier hasSuccessor)
            throws IOException, InterruptedException {
        boolean follows = in.readBoolean();
        String name = call == RunCall.OUTPUT
                ? RunDirectory.scriptOutputOf(in.readInt())
                : in.readBoolean() ? LoggedCsv.NAME : LOG;
        Path file = directory.resolve(name);
        if (call == RunCall.OUTPUT && !Files.exists(file)) {
            out.write(Tag.REFUSAL.ordinal());
            out.writeUTF("the leader has no output of that worker: the worker does not exist, has printed nothing"
                    + " yet, or has data=\"own\", and then its output stays at its site");
            return;
        }
        try (LogSender sender = new LogSender(file, out)) {
            sender.sendNews();
            for (boolean isLast = !follows; !isLast; ) {
                isLast = closed.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
                sender.sendNews();
            }
        }
        if (!follows || !hasSuccessor.getAsBoolean()) {
            out.write(Tag.END.ordinal());
        }
        out.flush();
    }

    private void sendNews() throws IOException {
        try {
            while (!isCurrent()) {
                begin();
            }
            sendRest();
        } catch (NoSuchFileException e) {
            // The run has not begun, or has logged nothing yet.
        }
        send(new byte[0]);
        out.flush();
    }

    private BasicFileAttributes attributes() throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class);
    }

    /** A new logged name replaces the file. */
    private boolean isCurrent() throws IOException {
        BasicFileAttributes now = attributes();
        return bytes != null && Objects.equals(now.fileKey(), fileKey) && now.size() >= sent;
    }

    private void sendRest() throws IOException {
        for (byte[] piece = bytes.readNBytes(PIECE_BYTES); piece.length > 0; piece = bytes.readNBytes(PIECE_BYTES)) {
            send(piece);
        }
    }

    private void begin() throws IOException {
        close();
        fileKey = attributes().fileKey();
        bytes = Files.newInputStream(file);
        sent = 0;
        out.write(Tag.BEGIN.ordinal());
    }

    private void send(byte[] piece) throws IOException {
        out.write(Tag.BYTES.ordinal());
        out.writeInt(piece.length);
        out.write(piece);
        sent += piece.length;
    }

    @Override
    public void close() throws IOException {
        if (bytes != null) {
            bytes.close();
            bytes = null;
        }
    }
}
