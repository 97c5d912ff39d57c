package laconic.job.code;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.IntConsumer;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import laconic.experiment.BadInputException;

/**
 * The contents of files on a stream, in blocks of 64 KiB. A block has its length on the stream, and then its bytes. These are deflated if that
 * length is less than the block's. The length {@link #CHANGED} ends the stream.
 */
final class Transfer implements AutoCloseable {

    static final int BLOCK = 1 << 16;

    /** The sender's file is no longer the listed one. */
    private static final int CHANGED = -1;

    /** After a block that has not shrunk, so many go as they are. Weights and images then cost no processor time. */
    private static final int UNTRIED_BLOCKS = 64;

    private static final int FIRST_BLOCKS = 64;

    private final byte[] plain = new byte[BLOCK + 1];
    private final byte[] packed = new byte[BLOCK];
    private final Deflater deflater = new Deflater(Deflater.BEST_SPEED);
    private final Inflater inflater = new Inflater();
    private int untried;
    private long blocks;
    private long deflatingNanos;
    private long writingNanos;

    /** Returns false, and ends the stream, if the content has fewer bytes. */
    boolean send(InputStream content, long bytes, DataOutputStream out) throws IOException {
        for (long left = bytes; left > 0; left -= BLOCK) {
            int length = (int) Math.min(left, BLOCK);
            if (content.readNBytes(plain, 0, length) < length) {
                sendChanged(out);
                return false;
            }
            long began = System.nanoTime();
            int shrunk = untried-- > 0 || isLinkFast() ? length : deflate(length);
            long deflated = System.nanoTime();
            out.writeInt(shrunk);
            out.write(shrunk < length ? packed : plain, 0, shrunk);
            blocks++;
            deflatingNanos += deflated - began;
            writingNanos += System.nanoTime() - deflated;
        }
        return true;
    }

    /** Whether deflating would hold up the link. The first writes only fill the socket's buffers. */
    private boolean isLinkFast() {
        return blocks > FIRST_BLOCKS && deflatingNanos > writingNanos / 2;
    }

    static void sendChanged(DataOutputStream out) throws IOException {
        out.writeInt(CHANGED);
    }

    /** Returns the same length if deflating saves less than a tenth. */
    private int deflate(int length) {
        deflater.reset();
        deflater.setInput(plain, 0, length);
        deflater.finish();
        int shrunk = deflater.deflate(packed);
        boolean pays = deflater.finished() && shrunk < length - length / 10;
        untried = pays || length < BLOCK ? 0 : UNTRIED_BLOCKS;
        return pays ? shrunk : length;
    }

    /**
     * Writes exactly so many bytes of a file, in whole blocks.
     *
     * @throws BadInputException if the sender's file has changed, or if a block is not as announced
     */
    void receive(DataInputStream in, String name, long bytes, OutputStream content, IntConsumer onBlock)
            throws IOException {
        for (long left = bytes; left > 0; left -= BLOCK) {
            int length = (int) Math.min(left, BLOCK);
            int sent = in.readInt();
            if (sent == CHANGED) {
                throw changed(name);
            }
            if (sent < 0 || sent > length) {
                throw damaged(name);
            }
            in.readFully(sent < length ? packed : plain, 0, sent);
            if (sent < length && !inflatesTo(sent, length)) {
                throw damaged(name);
            }
            content.write(plain, 0, length);
            onBlock.accept(length);
        }
    }

    private boolean inflatesTo(int sent, int length) {
        inflater.reset();
        inflater.setInput(packed, 0, sent);
        try {
            return inflater.inflate(plain) == length && inflater.finished() && inflater.getRemaining() == 0;
        } catch (DataFormatException _) {
            return false;
        }
    }

    static BadInputException changed(String name) {
        return new BadInputException(
                "the shared file " + name
                        + " has changed on the sharing machine since its command was typed; stop that command, and type it again");
    }

    private static BadInputException damaged(String name) {
        return new BadInputException("the shared file " + name + " came with other bytes than its listing has");
    }

    @Override
    public void close() {
        deflater.end();
        inflater.end();
    }
}
