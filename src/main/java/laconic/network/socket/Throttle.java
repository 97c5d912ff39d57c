package laconic.network.socket;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The injected faults of one machine's network: an outage, and a limit on the bandwidth of each direction. They hold back the bytes of all the
 * machine's connections, below TLS. So the code above sees what it would see on a real link.
 */
public final class Throttle {

    /** The bytes that one TCP packet carries on Ethernet, and the bytes that this packet takes there. */
    private static final int PACKET = 1448;

    private static final int PACKET_WITH_HEADERS = 1514;

    /** A fast link passes the packets of so many seconds together, which saves timers. */
    private static final double TOGETHER_SECONDS = 0.002;

    /** A timer may be late by this time without costing bandwidth. */
    private static final long BURST_NANOS = 20_000_000;

    /** A connection is not read while so many of its bytes are held back. */
    private static final int HELD_MAX = 1 << 18;

    /** One direction. The connections take turns, because each reserves only its next few packets. */
    private static final class Direction {
        private volatile double bitsPerSecond = Double.POSITIVE_INFINITY;
        private long freeAt = System.nanoTime();

        /** Returns the nanoseconds until these bytes have passed. */
        synchronized long reserve(int bytes) {
            long now = System.nanoTime();
            double bits = (double) Byte.SIZE * bytes * PACKET_WITH_HEADERS / PACKET;
            freeAt = now + Math.max(freeAt - now, -BURST_NANOS) + Math.round(1e9 * bits / bitsPerSecond);
            return freeAt - now;
        }

        int bytesTogether() {
            return (int) Math.max(PACKET, bitsPerSecond / Byte.SIZE * TOGETHER_SECONDS);
        }
    }

    private record Ends(InetSocketAddress local, InetSocketAddress remote) {}

    private final Direction out = new Direction();
    private final Direction in = new Direction();
    private final Set<Ends> connections = ConcurrentHashMap.newKeySet();
    private volatile long outageEnd = System.nanoTime();

    /** Begins an outage, or prolongs the present one. */
    public synchronized void cut(long nanos) {
        outageEnd = System.nanoTime() + Math.max(nanos, outageNanosLeft());
    }

    private long outageNanosLeft() {
        return outageEnd - System.nanoTime();
    }

    public boolean isCut() {
        return outageNanosLeft() > 0;
    }

    public void limit(Bandwidth bandwidth) {
        out.bitsPerSecond = bandwidth.out();
        in.bitsPerSecond = bandwidth.in();
    }

    /** Call it on the connection's event loop, before the first bytes. */
    public void add(TcpConnection connection) {
        Ends ends = new Ends(connection.localAddress(), connection.remoteAddress());
        connections.add(ends);
        connection.closed().thenRun(() -> connections.remove(ends));
        connection.addRaw(new Handler(connection, new Ends(ends.remote, ends.local)));
    }

    /** @param promise of a write; null for bytes that were read */
    private record Held(ByteBuf bytes, ChannelPromise promise) {}

    private final class Handler extends ChannelDuplexHandler {
        private final TcpConnection connection;

        /** If the machine has that connection too, then both ends are on this machine, as between a leader and its own workers. */
        private final Ends mirrored;

        private final Gate writes = new Gate(out);
        private final Gate reads = new Gate(in);
        private ChannelHandlerContext context;
        private boolean isFull;

        Handler(TcpConnection connection, Ends mirrored) {
            this.connection = connection;
            this.mirrored = mirrored;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext added) {
            context = added;
        }

        @Override
        public void write(ChannelHandlerContext ignored, Object bytes, ChannelPromise promise) {
            writes.add(new Held((ByteBuf) bytes, promise));
        }

        @Override
        public void channelRead(ChannelHandlerContext ignored, Object bytes) {
            reads.add(new Held((ByteBuf) bytes, null));
            adjustReading();
        }

        /** TLS asks for more bytes whenever a record is incomplete. */
        @Override
        public void read(ChannelHandlerContext ignored) {
            if (!isFull) {
                context.read();
            }
        }

        private void adjustReading() {
            if (isFull != reads.heldBytes > HELD_MAX) {
                isFull = !isFull;
                if (isFull) {
                    connection.pauseReading();
                } else {
                    connection.resumeReading();
                }
            }
        }

        /** The other end's last bytes still arrive, unless the network is cut. */
        @Override
        public void channelInactive(ChannelHandlerContext ignored) {
            if (!isCut()) {
                reads.pass(reads.heldBytes);
            }
            context.fireChannelInactive();
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext ignored) {
            reads.discard();
            writes.discard();
        }

        /** One direction of one connection. */
        private final class Gate {
            private final Direction direction;
            private final Deque<Held> held = new ArrayDeque<>();
            private int heldBytes;
            private boolean isWaiting;

            Gate(Direction direction) {
                this.direction = direction;
            }

            private boolean isUnlimited() {
                return direction.bitsPerSecond == Double.POSITIVE_INFINITY || connections.contains(mirrored);
            }

            void add(Held next) {
                if (held.isEmpty() && !isCut() && isUnlimited()) {
                    forward(next);
                } else {
                    held.add(next);
                    heldBytes += next.bytes.readableBytes();
                    drain();
                }
            }

            private void drain() {
                if (isWaiting || held.isEmpty()) {
                    return;
                }
                int bytes = isCut() ? 0 : isUnlimited() ? heldBytes : Math.min(heldBytes, direction.bytesTogether());
                long nanos = isCut() ? outageNanosLeft() : isUnlimited() ? 0 : direction.reserve(bytes);
                isWaiting = true;
                context.executor().schedule(() -> onDue(bytes), nanos, TimeUnit.NANOSECONDS);
            }

            private void onDue(int bytes) {
                if (!isCut() && !held.isEmpty()) {
                    pass(bytes);
                    if (this == writes) {
                        context.flush();
                    } else {
                        context.fireChannelReadComplete();
                        adjustReading();
                    }
                }
                isWaiting = false;
                drain();
            }

            private void pass(int bytes) {
                int left = bytes;
                while (!held.isEmpty() && held.peek().bytes.readableBytes() <= left) {
                    left -= held.peek().bytes.readableBytes();
                    heldBytes -= held.peek().bytes.readableBytes();
                    forward(held.remove());
                }
                if (left > 0 && !held.isEmpty()) {
                    heldBytes -= left;
                    forward(new Held(held.peek().bytes.readRetainedSlice(left), context.newPromise()));
                }
            }

            private void forward(Held next) {
                if (this == writes) {
                    context.write(next.bytes, next.promise);
                } else {
                    context.fireChannelRead(next.bytes);
                }
            }

            void discard() {
                for (Held lost = held.poll(); lost != null; lost = held.poll()) {
                    lost.bytes.release();
                    if (lost.promise != null) {
                        lost.promise.tryFailure(new ClosedChannelException());
                    }
                }
            }
        }
    }
}
