package laconic.network.socket;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleState;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.ReferenceCountUtil;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import laconic.process.Timeouts;

/**
 * One TCP connection, with its pipeline of Netty's handlers. Any failure in that pipeline closes only this connection.
 *
 * <p>Methods that add handlers must run on the connection's event loop. Otherwise bytes could arrive before their handler.
 */
public final class TcpConnection implements AutoCloseable {

    /** Reads a message. An {@link EOFException} means that more bytes must come. */
    @FunctionalInterface
    public interface Parser<T> {
        T parse(DataInputStream in) throws IOException;
    }

    @FunctionalInterface
    public interface Writer {
        void writeTo(DataOutputStream out) throws IOException;
    }

    /** Consumes the bytes that it can use, and gets the rest again with the next bytes. */
    @FunctionalInterface
    public interface Reader {
        void read(ByteBuf in) throws IOException;
    }

    private static final String HEAD = "head";
    private static final String TAIL = "tail";

    private final Channel channel;
    private final ChannelHandlerContext head;
    private final InetSocketAddress local;
    private final InetSocketAddress remote;
    private final CompletableFuture<Throwable> closed = new CompletableFuture<>();

    private volatile boolean wasHeard;
    private volatile Throwable failure;
    private volatile long bytesAllowed = Long.MAX_VALUE;
    private int pauses;

    /** @param channel is connected */
    TcpConnection(Channel channel) {
        this.channel = channel;
        local = (InetSocketAddress) channel.localAddress();
        remote = (InetSocketAddress) channel.remoteAddress();
        head = channel.pipeline().addLast(HEAD, new Head()).context(HEAD);
        channel.pipeline().addLast(TAIL, new Tail());
    }

    public EventLoop loop() {
        return channel.eventLoop();
    }

    public InetSocketAddress localAddress() {
        return local;
    }

    /** With a proxy in between, this is the proxy's address. */
    public InetSocketAddress remoteAddress() {
        return remote;
    }

    /** The IP address of {@link #remoteAddress}. */
    public String host() {
        return remote.getAddress().getHostAddress();
    }

    /** Adds a handler below TLS. */
    void addRaw(ChannelHandler handler) {
        if (!closed.isDone()) {
            channel.pipeline().addBefore(HEAD, null, handler);
        }
    }

    private void add(ChannelHandler handler) {
        if (!closed.isDone()) {
            channel.pipeline().addBefore(TAIL, null, handler);
        }
    }

    /** Begins TLS. The result completes after the handshake, whose time-out is the caller's. */
    public CompletableFuture<Void> secure(SSLEngine engine) {
        SslHandler tls = new SslHandler(
                engine,
                task -> EventLoops.HANDSHAKES.execute(() -> {
                    if (!closed
                            .isDone()) { // Else a flood of connections would leave a long queue of signatures behind.
                        task.run();
                    }
                }));
        tls.setHandshakeTimeoutMillis(0);
        CompletableFuture<Void> secured = untilClosed();
        tls.handshakeFuture().addListener(handshake -> {
            if (handshake.isSuccess()) {
                secured.complete(null);
            } else {
                fail(handshake.cause());
            }
        });
        add(new ToHeap());
        add(tls);
        return secured;
    }

    public SSLSession session() {
        return channel.pipeline().get(SslHandler.class).engine().getSession();
    }

    /** Reads one message of at most so many bytes. What depends on the result may add the handlers for the bytes behind that message. */
    public <T> CompletableFuture<T> readOne(int bytesMax, Parser<T> parser) {
        CompletableFuture<T> message = untilClosed();
        add(new ByteToMessageDecoder() {
            @Override
            protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) throws IOException {
                Optional<T> parsed = parse(in, parser);
                if (parsed.isPresent()) {
                    message.complete(parsed.get());
                    context.pipeline().remove(this);
                } else if (in.readableBytes() >= bytesMax) {
                    throw new IOException("a greeting of more than " + bytesMax + " bytes");
                }
            }
        });
        return message;
    }

    /** Consumes one message. If the message is incomplete, the result is empty, and nothing is consumed. */
    public static <T> Optional<T> parse(ByteBuf in, Parser<T> parser) throws IOException {
        int begin = in.readerIndex();
        try {
            return Optional.of(parser.parse(new DataInputStream(new ByteBufInputStream(in))));
        } catch (EOFException e) {
            in.readerIndex(begin);
            return Optional.empty();
        }
    }

    private <T> CompletableFuture<T> untilClosed() {
        CompletableFuture<T> result = new CompletableFuture<>();
        closed.thenAccept(result::completeExceptionally);
        return result;
    }

    /** From now on the reader gets all bytes. */
    public void read(Reader reader) {
        add(new ByteToMessageDecoder() {
            @Override
            protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) throws IOException {
                if (failure == null) {
                    reader.read(in);
                } else {
                    in.skipBytes(in.readableBytes());
                }
            }

            /** The superclass would read on during {@link #pauseReading}. */
            @Override
            public void channelReadComplete(ChannelHandlerContext context) {
                discardSomeReadBytes();
            }
        });
    }

    /**
     * From now on the reader gets whole messages, each of which has come after its length. A message that is too long, or that the reader
     * refuses, closes the connection with a {@link DecoderException}.
     *
     * @param lengthBytes of that length
     */
    public void readMessages(int lengthBytes, int bytesMax, Reader reader) {
        add(new LengthFieldBasedFrameDecoder(lengthBytes + bytesMax, 0, lengthBytes, 0, lengthBytes));
        add(new SimpleChannelInboundHandler<ByteBuf>() {
            @Override
            protected void channelRead0(ChannelHandlerContext context, ByteBuf message) {
                try {
                    if (failure == null) {
                        reader.read(message);
                    }
                } catch (IOException e) {
                    fail(new CorruptedFrameException(Failures.reason(e)));
                }
            }
        });
    }

    /** Sends a heartbeat whenever nothing was written for a while, and closes the connection when the other end is silent. */
    public void exchangeHeartbeats(int everyMillis, int silenceMillis, Runnable sendHeartbeat) {
        ChannelHandler check = new IdleStateHandler(silenceMillis, everyMillis, 0, TimeUnit.MILLISECONDS) {
            @Override
            protected void channelIdle(ChannelHandlerContext context, IdleStateEvent event) {
                if (event.state() == IdleState.WRITER_IDLE) {
                    sendHeartbeat.run();
                } else {
                    fail(new SocketTimeoutException("its heartbeats have stopped"));
                }
            }
        };
        if (!closed.isDone()) {
            channel.pipeline().addAfter(HEAD, null, check);
        }
    }

    /** Closes the connection unless {@code done} completes within the time-out of a handshake. */
    public void limitHandshake(CompletableFuture<?> done) {
        var timer = loop().schedule(
                        () -> fail(new SocketTimeoutException("the handshake has timed out")),
                        Timeouts.current().handshake().toMillis(),
                        TimeUnit.MILLISECONDS);
        done.whenComplete((result, e) -> timer.cancel(false));
    }

    /** Closes the connection when so many further bytes have arrived. */
    void limitReading(long bytes) {
        bytesAllowed = bytes;
    }

    /** Whether bytes have arrived since the last call. */
    public boolean takeHeard() {
        boolean result = wasHeard;
        if (result) {
            wasHeard = false;
        }
        return result;
    }

    /** Each call needs its {@link #resumeReading}. Bytes that were read already still arrive. */
    public void pauseReading() {
        channel.config().setAutoRead(++pauses == 0);
    }

    public void resumeReading() {
        channel.config().setAutoRead(--pauses == 0);
    }

    /** See {@link EventLoops#limitKernelQueue}. */
    public void limitKernelQueue(long bytes) {
        loop().execute(() -> EventLoops.limitKernelQueue(channel, bytes));
    }

    /** The result completes when the kernel has the bytes. A failure closes the connection. The arrays must not change. */
    public ChannelFuture write(List<ByteBuffer> pieces) {
        ChannelPromise written = channel.newPromise();
        written.addListener(write -> {
            if (!write.isSuccess()) {
                fail(write.cause());
            }
        });
        Runnable writing = () -> {
            pieces.subList(0, pieces.size() - 1).forEach(piece -> channel.write(Unpooled.wrappedBuffer(piece)));
            channel.writeAndFlush(Unpooled.wrappedBuffer(pieces.getLast()), written);
        };
        if (loop().inEventLoop()) {
            writing.run();
        } else {
            loop().execute(writing);
        }
        return written;
    }

    public ChannelFuture write(Writer writer) {
        return write(List.of(ByteBuffer.wrap(bytesOf(writer))));
    }

    public static byte[] bytesOf(Writer writer) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            writer.writeTo(new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Completes on the event loop with the cause, after the last bytes were handled. An orderly end is an {@link EOFException}. */
    public CompletableFuture<Throwable> closed() {
        return closed;
    }

    /** Closes the connection. The first failure is its cause. */
    public void fail(Throwable cause) {
        if (failure == null) {
            failure = cause instanceof ClosedChannelException ? endOfStream() : Failures.cause(cause);
            Failures.log("the connection with " + host() + " has failed", failure);
        }
        head.close(); // Closing TLS would wait until the other end reads.
    }

    private static EOFException endOfStream() {
        return new EOFException("the connection was closed");
    }

    /** Bytes that the kernel does not have yet are lost. */
    @Override
    public void close() {
        fail(new ClosedChannelException());
    }

    private final class Head extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            wasHeard = true;
            bytesAllowed -= ((ByteBuf) bytes).readableBytes();
            if (bytesAllowed < 0) {
                fail(new IOException("too many bytes have come before the greeting"));
            }
            context.fireChannelRead(bytes);
        }
    }

    /** Java's TLS decrypts an array several times as fast as the native memory into which a socket reads. */
    private static final class ToHeap extends SimpleChannelInboundHandler<ByteBuf> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
            context.fireChannelRead(
                    context.alloc().heapBuffer(bytes.readableBytes()).writeBytes(bytes));
        }
    }

    private final class Tail extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            ReferenceCountUtil.release(bytes);
            fail(new IOException("bytes have come out of turn"));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            fail(cause);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            closed.complete(failure == null ? endOfStream() : failure);
        }
    }
}
