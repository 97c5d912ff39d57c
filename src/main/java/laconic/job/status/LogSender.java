package laconic.job.status;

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
public final class LogSender {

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
        LogSender sender = new LogSender(directory.resolve(name), out);
        if (call == RunCall.OUTPUT && !Files.exists(sender.file)) {
            out.write(Tag.REFUSAL.ordinal());
            out.writeUTF("the leader has no output of that worker: the worker has printed nothing yet, or has"
                    + " data=\"own\", and then its output stays at its site");
            return;
        }
        sender.sendNews();
        for (boolean isLast = !follows; !isLast; ) {
            isLast = closed.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
            sender.sendNews();
        }
        if (!follows || !hasSuccessor.getAsBoolean()) {
            out.write(Tag.END.ordinal());
        }
        out.flush();
    }

    private void sendNews() throws IOException {
        try {
            BasicFileAttributes before = attributes();
            try (InputStream bytes = Files.newInputStream(file)) {
                if (Objects.equals(before.fileKey(), attributes().fileKey())) {
                    sendRest(bytes, before);
                } else {
                    sendNews();
                }
            }
        } catch (NoSuchFileException e) {
            // The run has not begun, or has logged nothing yet.
        }
        send(new byte[0]);
        out.flush();
    }

    private BasicFileAttributes attributes() throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class);
    }

    private void sendRest(InputStream bytes, BasicFileAttributes opened) throws IOException {
        if (!Objects.equals(opened.fileKey(), fileKey) || opened.size() < sent) {
            begin(opened);
        }
        bytes.skipNBytes(sent);
        for (byte[] piece = bytes.readNBytes(PIECE_BYTES); piece.length > 0; piece = bytes.readNBytes(PIECE_BYTES)) {
            send(piece);
        }
    }

    /** A new logged name replaces the file. */
    private void begin(BasicFileAttributes replaced) throws IOException {
        fileKey = replaced.fileKey();
        sent = 0;
        out.write(Tag.BEGIN.ordinal());
    }

    private void send(byte[] piece) throws IOException {
        out.write(Tag.BYTES.ordinal());
        out.writeInt(piece.length);
        out.write(piece);
        sent += piece.length;
    }
}
