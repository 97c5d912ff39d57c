package laconic.network.socket;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultEventExecutorGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.EventExecutorGroup;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.StreamSupport;

/**
 * The threads of this process's network. Their number does not grow with the connections. Code on an event loop must never wait.
 *
 * <p>On Linux the event loops use Netty's native transport. Elsewhere, and with {@code -Dio.netty.transport.noNative=true}, they use Java's own.
 */
public final class EventLoops {

    private static final int THREADS =
            Math.max(1, Math.min(8, Runtime.getRuntime().availableProcessors() / 2));
    private static final long SPARE_THREAD_SECONDS = 5;

    static {
        // Netty's events would load Java's flight recorder at every start, also without a recording.
        System.getProperties().putIfAbsent("io.netty.jfr.enabled", "false");
        // The search for leaked buffers takes stack traces. The tests turn it on.
        System.getProperties().putIfAbsent("io.netty.leakDetection.level", "disabled");
    }

    private static final boolean IS_NATIVE = Epoll.isAvailable();

    private static final EventLoopGroup LOOPS = new MultiThreadIoEventLoopGroup(
            Integer.getInteger("io.netty.eventLoopThreads", THREADS),
            daemons("network"),
            IS_NATIVE ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());

    private static final EventExecutorGroup ENCODERS = new DefaultEventExecutorGroup(THREADS + 1, daemons("encoder"));

    /** For the signatures of TLS handshakes, which would delay the heartbeats of other connections. */
    static final Executor HANDSHAKES = new DefaultEventExecutorGroup(THREADS, daemons("handshake"));

    /** For work that waits for a name server or a disk. Each task gets a thread. */
    public static final Executor BLOCKING = new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, SPARE_THREAD_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), daemons("call"));

    private EventLoops() {}

    private static ThreadFactory daemons(String name) {
        return new DefaultThreadFactory("laconic-" + name, true);
    }

    public static EventLoop next() {
        return LOOPS.next();
    }

    static Iterable<EventExecutor> all() {
        return LOOPS;
    }

    /** One thread, which encodes large frames beside the event loops. A frame's bytes may come from a disk. */
    public static Executor nextEncoder() {
        return ENCODERS.next();
    }

    public static boolean isCurrent() {
        return StreamSupport.stream(LOOPS.spliterator(), false).anyMatch(EventExecutor::inEventLoop);
    }

    static Bootstrap client(EventLoop loop) {
        return new Bootstrap().group(loop).channel(IS_NATIVE ? EpollSocketChannel.class : NioSocketChannel.class);
    }

    static ServerBootstrap server() {
        return new ServerBootstrap()
                .group(LOOPS)
                .channel(IS_NATIVE ? EpollServerSocketChannel.class : NioServerSocketChannel.class);
    }

    /** Limits the bytes that wait in the kernel and have not been sent yet; 0 for no limit. Only the native transport can do that. */
    static void limitKernelQueue(Channel channel, long bytes) {
        if (IS_NATIVE && channel.isOpen()) {
            channel.config().setOption(EpollChannelOption.TCP_NOTSENT_LOWAT, bytes);
        }
    }
}
