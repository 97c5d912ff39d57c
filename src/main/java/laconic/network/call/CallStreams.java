package laconic.network.call;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelFuture;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import laconic.network.auth.Token;
import laconic.network.connection.Access;
import laconic.network.connection.Connection;
import laconic.network.connection.Dialer;
import laconic.network.connection.Hello;
import laconic.network.socket.EventLoops;
import laconic.network.socket.Failures;
import laconic.network.socket.TcpConnection;

/** A connection as blocking streams, for the thread of a call that reads or writes files. No read or write waits for ever. */
final class CallStreams implements AutoCloseable {

    /** What a call does on its own thread. */
    @FunctionalInterface
    interface Exchange {
        void run(CallStreams streams) throws IOException, InterruptedException;
    }

    private static final int WRITE_BYTES = 1 << 16;

    /** The connection is not read while so many bytes wait for the call's thread. */
    private static final int UNREAD_MAX = 1 << 20;

    private static final ByteBuffer END = ByteBuffer.allocate(0);

    private final TcpConnection tcp;
    private final long silenceMillis;
    private final BlockingQueue<ByteBuffer> arrived = new LinkedBlockingQueue<>();
    private final AtomicInteger unread = new AtomicInteger();
    private final DataInputStream in = new DataInputStream(new Input());
    private final DataOutputStream out = new DataOutputStream(new BufferedOutputStream(new Output(), WRITE_BYTES));

    private CallStreams(Connection connection, Duration silence) {
        tcp = connection.tcp();
        silenceMillis = silence.toMillis();
        tcp.read(this::onBytes);
        tcp.closed().thenRun(() -> arrived.add(END));
    }

    /** @param silence the longest wait for the other end to send or to take the next bytes */
    static CallStreams dial(Access access, String address, Hello.Purpose purpose, Duration silence) throws IOException {
        Dialer dialer = access.dialer(access.token().serverName());
        return Failures.await(dialer.open(
                address, () -> dialer.call(purpose), (connection, welcome) -> new CallStreams(connection, silence)));
    }

    static void requireOwner(Connection connection, Token token) throws IOException {
        if (!Arrays.equals(connection.peerFingerprint(), token.fingerprint())) {
            throw new IOException("the caller lacks the invitation's key");
        }
    }

    /** Answers on a thread of its own. Then closes the connection. */
    static void serve(Connection connection, Duration silence, Exchange answer) {
        CallStreams streams = new CallStreams(connection, silence);
        connection.welcome(new Connection.Welcome("", ""));
        EventLoops.BLOCKING.execute(() -> connection.run(() -> {
            try {
                answer.run(streams);
            } catch (InterruptedException e) {
                throw new InterruptedIOException();
            }
            streams.out.flush();
            streams.close();
        }));
    }

    DataInputStream in() {
        return in;
    }

    DataOutputStream out() {
        return out;
    }

    private void onBytes(ByteBuf bytes) {
        int count = bytes.readableBytes();
        int after = unread.addAndGet(count);
        if (after > UNREAD_MAX && after - count <= UNREAD_MAX) {
            tcp.pauseReading();
        }
        arrived.add(ByteBuffer.wrap(ByteBufUtil.getBytes(bytes.readSlice(count))));
    }

    @Override
    public void close() {
        tcp.close();
    }

    private final class Input extends InputStream {
        private ByteBuffer bytes = ByteBuffer.allocate(0);

        @Override
        public int read() throws IOException {
            return fill() ? bytes.get() & 0xff : -1;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            if (length > 0 && !fill()) {
                return -1;
            }
            int count = Math.min(length, bytes.remaining());
            bytes.get(into, offset, count);
            return count;
        }

        /** Returns false at an orderly end. */
        private boolean fill() throws IOException {
            if (bytes != END && !bytes.hasRemaining()) {
                bytes = take();
            }
            if (bytes == END && !(tcp.closed().join() instanceof EOFException)) {
                throw new IOException(Failures.reason(tcp.closed().join()));
            }
            return bytes != END;
        }

        private ByteBuffer take() throws IOException {
            ByteBuffer next;
            try {
                next = arrived.poll(silenceMillis, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException();
            }
            if (next == null) {
                throw new SocketTimeoutException("it has sent nothing for " + silenceMillis / 1000 + " s");
            }
            int after = unread.addAndGet(-next.remaining());
            if (after <= UNREAD_MAX && after + next.remaining() > UNREAD_MAX) {
                tcp.loop().execute(tcp::resumeReading);
            }
            return next;
        }
    }

    private final class Output extends OutputStream {
        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        /** Returns when the kernel has the bytes. */
        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            for (int done = 0; done < length; done += WRITE_BYTES) {
                ByteBuffer piece = ByteBuffer.wrap(bytes, offset + done, Math.min(WRITE_BYTES, length - done));
                ChannelFuture written = tcp.write(List.of(piece));
                if (!written.awaitUninterruptibly(silenceMillis)) {
                    tcp.close();
                    throw new SocketTimeoutException("it has taken nothing for " + silenceMillis / 1000 + " s");
                }
                if (!written.isSuccess()) {
                    throw new IOException(Failures.reason(written.cause()), written.cause());
                }
            }
        }
    }
}
