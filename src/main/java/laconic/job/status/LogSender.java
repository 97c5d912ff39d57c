package laconic.job.status;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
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
        /** A length, and so many bytes. Without bytes it is a heartbeat, and says that the file has no more so far. */
        BYTES,
        /** Nothing more will come. */
        END,
        /** A sentence. */
        REFUSAL,
        /** The present state of a line that the script has not ended. */
        BAR,
        /** A sentence that is no part of the file. */
        NOTE
    }

    static final String LOG = "log.txt";
    static final int PIECE_BYTES = 1 << 16;

    private static final long PAUSE_MILLIS = 1000;

    /** Each state of a bar becomes a line, so a follower gets one only after so many pauses. */
    private static final int BAR_PAUSES = 5;

    private final Path file;
    private final DataOutputStream out;

    /** Null until the file exists. It stays open, because a file system may give a closed file's key to a later file. */
    private InputStream bytes;

    private Object fileKey;
    private long sent;
    private String sentBar = "";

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
        int worker = call == RunCall.OUTPUT ? in.readInt() : -1;
        String name = worker >= 0 ? RunDirectory.scriptOutputOf(worker) : in.readBoolean() ? LoggedCsv.NAME : LOG;
        Path file = directory.resolve(name);
        Path bar = directory.resolve(RunDirectory.barOf(worker));
        if (worker >= 0 && !Files.exists(file) && read(bar).isEmpty()) {
            int places = places(directory);
            if (worker >= places) {
                out.write(Tag.REFUSAL.ordinal());
                out.writeUTF("the run has no worker " + worker + "; laconic status lists its workers");
                return;
            }
            out.write(Tag.NOTE.ordinal());
            out.writeUTF("the leader has no output of that worker so far");
        }
        try (LogSender sender = new LogSender(file, out)) {
            sender.sendNews();
            sender.sendBar(bar);
            boolean isLast = !follows;
            for (long pauses = 1; !isLast; pauses++) {
                isLast = closed.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
                sender.sendNews();
                if (pauses % BAR_PAUSES == 0) {
                    sender.sendBar(bar);
                }
            }
        }
        if (!follows || !hasSuccessor.getAsBoolean()) {
            out.write(Tag.END.ordinal());
        }
        out.flush();
    }

    /** The most workers that the run can have. That is unknown until its training begins. */
    private static int places(Path directory) throws IOException {
        Config experiment = ConfigFactory.parseString(read(directory.resolve(RunDirectory.EXPERIMENT)));
        return experiment.hasPath("workers") ? experiment.getInt("workers") : Integer.MAX_VALUE;
    }

    private static String read(Path small) throws IOException {
        try {
            return Files.readString(small);
        } catch (NoSuchFileException e) {
            return "";
        }
    }

    private void sendBar(Path bar) throws IOException {
        String state = read(bar);
        if (!state.isEmpty() && !state.equals(sentBar)) {
            sentBar = state;
            out.write(Tag.BAR.ordinal());
            out.writeUTF(state);
            out.flush();
        }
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

    /** A new logged name replaces the file, and a long log loses its middle. */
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
