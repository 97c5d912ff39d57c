package laconic.job.status;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import laconic.compress.coding.Chunks;
import laconic.network.call.RunCall;
import laconic.report.terminal.RemoteProgress;
import laconic.script.message.StepModel;
import laconic.store.LargeModel;

/**
 * Both ends of {@link RunCall#MODEL}. While a script writes the file, the leader sends a byte each second. Then comes a refusal, or the model's
 * step, its length, and its chunks, each behind its own length.
 */
public final class ModelTransfer {

    /** The order is the format. */
    private enum Kind {
        WAIT,
        REFUSAL,
        FILE
    }

    /** What comes before the file's bytes. */
    public record Head(long step, long length) {}

    /** The leader has answered, but has no model to give. */
    public static final class Refusal extends RuntimeException {
        Refusal(String sentence) {
            super(sentence);
        }
    }

    private ModelTransfer() {}

    /**
     * @param model completes with null if no worker has given one
     * @param isOver whether the leader's term has ended
     */
    public static void send(CompletableFuture<StepModel> model, BooleanSupplier isOver, DataOutputStream out)
            throws IOException, InterruptedException {
        while (!isOver.getAsBoolean()) {
            try {
                send(model.get(1, TimeUnit.SECONDS), out);
                return;
            } catch (TimeoutException e) {
                out.writeByte(Kind.WAIT.ordinal());
                out.flush();
            } catch (ExecutionException e) {
                send(null, out);
                return;
            }
        }
        throw new IOException("the leader has ended");
    }

    private static void send(StepModel model, DataOutputStream out) throws IOException {
        if (model == null) {
            refuse(
                    "no worker can give the model now, because none trains yet or any more, or a disk is full;"
                            + " laconic status shows what the run does",
                    out);
            return;
        }
        out.writeByte(Kind.FILE.ordinal());
        out.writeLong(model.step());
        out.writeLong(model.file().length());
        try {
            for (Chunks.Chunk chunk : model.file().all()) {
                out.writeInt(chunk.length());
                out.write(chunk.bytes());
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    public static void refuse(String sentence, DataOutputStream out) throws IOException {
        out.writeByte(Kind.REFUSAL.ordinal());
        out.writeUTF(sentence);
    }

    /** @param onWait runs about once a second until the file begins */
    public static Head receive(DataInputStream in, Runnable onWait) throws IOException {
        int kind = in.readUnsignedByte();
        for (; kind == Kind.WAIT.ordinal(); kind = in.readUnsignedByte()) {
            onWait.run();
        }
        if (kind != Kind.FILE.ordinal()) {
            throw new Refusal(RemoteProgress.printable(in.readUTF()));
        }
        return new Head(in.readLong(), in.readLong());
    }

    /** The next chunk after the head. */
    public static byte[] receiveChunk(DataInputStream in) throws IOException {
        try {
            int length = in.readInt();
            if (length <= 0 || length > LargeModel.BYTES_MIN) {
                throw new IOException("the leader has another release of Laconic");
            }
            byte[] chunk = new byte[length];
            in.readFully(chunk);
            return chunk;
        } catch (EOFException e) {
            throw new IOException("the leader has ended the connection", e);
        }
    }
}
