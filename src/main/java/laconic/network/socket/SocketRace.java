package laconic.network.socket;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import laconic.process.Timeouts;

/**
 * Connects to the first of a name's addresses that answers, as in RFC 8305. Java lists those of IPv4 first, also on a machine that has only
 * IPv6. And Kubernetes lists a pod on a dead node beside its replacement.
 */
final class SocketRace {

    private static final long HEAD_START_MILLIS = 250;

    private final EventLoop loop;
    private final List<InetSocketAddress> addresses;
    private final Function<InetSocketAddress, CompletableFuture<TcpConnection>> attempt;
    private final CompletableFuture<TcpConnection> winner = new CompletableFuture<>();
    private final List<Throwable> failures = new ArrayList<>();
    private int begun;

    private SocketRace(
            EventLoop loop,
            List<InetSocketAddress> addresses,
            Function<InetSocketAddress, CompletableFuture<TcpConnection>> attempt) {
        this.loop = loop;
        this.addresses = addresses;
        this.attempt = attempt;
    }

    /**
     * The result completes on the event loop.
     *
     * @param attempt connects to one address, and completes on that loop
     */
    static CompletableFuture<TcpConnection> run(
            EventLoop loop,
            List<InetSocketAddress> addresses,
            Function<InetSocketAddress, CompletableFuture<TcpConnection>> attempt) {
        SocketRace race = new SocketRace(loop, addresses, attempt);
        loop.execute(() -> race.begin(0));
        return race.winner;
    }

    /** An attempt without a proxy. */
    static CompletableFuture<TcpConnection> connect(EventLoop loop, InetSocketAddress address) {
        CompletableFuture<TcpConnection> result = new CompletableFuture<>();
        ChannelFuture connecting =
                bootstrap(loop, new ChannelInboundHandlerAdapter()).connect(address);
        connecting.addListener(done -> {
            if (done.isSuccess()) {
                result.complete(new TcpConnection(connecting.channel()));
            } else {
                result.completeExceptionally(new IOException(Failures.reason(done.cause()), done.cause()));
            }
        });
        return result;
    }

    static Bootstrap bootstrap(EventLoop loop, ChannelHandler first) {
        return EventLoops.client(loop)
                .disableResolver()
                .option(
                        ChannelOption.CONNECT_TIMEOUT_MILLIS,
                        Timeouts.millis(Timeouts.current().connect()))
                .option(ChannelOption.SO_KEEPALIVE, true)
                .handler(first);
    }

    private void begin(int index) {
        if (index != begun || index == addresses.size() || winner.isDone()) {
            return;
        }
        begun++;
        if (begun < addresses.size()) {
            loop.schedule(() -> begin(index + 1), HEAD_START_MILLIS, TimeUnit.MILLISECONDS);
        }
        attempt.apply(addresses.get(index)).whenComplete((connection, failure) -> {
            if (failure != null) {
                onFailure(index, Failures.cause(failure));
            } else if (!winner.complete(connection)) {
                connection.close();
            }
        });
    }

    private void onFailure(int index, Throwable failure) {
        failures.add(failure);
        if (failure instanceof Proxy.Failed && !(failure instanceof Proxy.Unusable)) {
            winner.completeExceptionally(
                    failure); // The proxy has answered, and its other addresses would say the same.
        } else if (failures.size() < addresses.size()) {
            begin(index + 1);
        } else if (failure instanceof Proxy.Unusable) {
            winner.completeExceptionally(failure);
        } else {
            String reasons = failures.stream().map(Failures::reason).distinct().collect(Collectors.joining(", "));
            winner.completeExceptionally(new IOException(reasons, failure));
        }
    }
}
