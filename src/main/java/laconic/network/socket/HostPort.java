package laconic.network.socket;

import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An address that an endpoint dials. Its text is {@code host:port}, or {@code [host]:port} with an IPv6 address.
 *
 * @param host a name or an IP address, without brackets
 */
public record HostPort(String host, int port) {

    private static final Pattern FORM = Pattern.compile("(?:\\[([^]]*:[^]]*)]|([^]\\[:/@\\s]+)):([0-9]{1,5})");
    private static final Pattern IPV4 = Pattern.compile("((25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])(\\.(?!$)|$)){4}");
    private static final int PORT_MAX = 65_535;

    /** Null if the text has another form, or its port is out of range. No name is resolved. */
    public static HostPort parse(String text) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches() || parts.group(1) != null && literal(parts.group(1)) == null) {
            return null;
        }
        int port = Integer.parseInt(parts.group(3));
        return port < 1 || port > PORT_MAX ? null : new HostPort(parts.group(parts.group(1) != null ? 1 : 2), port);
    }

    /** The IP address that the text spells; null for a name. */
    static InetAddress literal(String host) {
        try {
            return host.contains(":")
                    ? InetAddress.getByName("[" + host + "]")
                    : IPV4.matcher(host).matches() ? InetAddress.getByName(host) : null;
        } catch (UnknownHostException e) {
            return null;
        }
    }

    /** Whether the host is 0.0.0.0 or ::. */
    public boolean isWildcard() {
        InetAddress address = literal(host);
        return address != null && address.isAnyLocalAddress();
    }

    /** Whether a network interface here has one of the host's addresses. */
    public boolean isOfThisMachine() {
        try {
            for (InetAddress each : addresses()) {
                if (each.isLoopbackAddress() || NetworkInterface.getByInetAddress(each) != null) {
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            return false;
        }
    }

    /** Connects without a proxy. The result completes on the event loop. */
    public CompletableFuture<TcpConnection> connect(EventLoop loop) {
        return resolve().thenCompose(found -> SocketRace.run(loop, found, each -> SocketRace.connect(loop, each)));
    }

    /** The host's addresses. Only a name needs a thread, which waits for the name server. */
    public CompletableFuture<List<InetSocketAddress>> resolve() {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return Stream.of(addresses())
                                .map(each -> new InetSocketAddress(each, port))
                                .toList();
                    } catch (IOException e) {
                        throw new CompletionException(e);
                    }
                },
                literal(host) == null ? EventLoops.BLOCKING : Runnable::run);
    }

    private InetAddress[] addresses() throws IOException {
        try {
            return InetAddress.getAllByName(host);
        } catch (UnknownHostException e) {
            throw new IOException("there is no such host", e);
        }
    }

    @Override
    public String toString() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
