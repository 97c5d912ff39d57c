package laconic.network.socket;

import io.netty.channel.EventLoop;
import java.util.concurrent.CompletableFuture;

/**
 * How a machine reaches an address. The address as the user has named it chooses the proxy, and TLS sends that name.
 *
 * @param direct where a connection without a proxy goes
 * @param proxy null for none
 */
public record Way(HostPort named, HostPort direct, Proxy proxy) {

    public static Way to(HostPort named, ProxySettings proxies) throws Proxy.Denied {
        return new Way(named, named, proxies.proxyFor(named));
    }

    /** The way for further connections to the same machine: of a name's IP addresses, the one that has answered. */
    public Way answeredAt(String ipAddress) {
        return proxy == null ? new Way(named, new HostPort(ipAddress, named.port()), null) : this;
    }

    /** The result completes on the event loop. */
    public CompletableFuture<TcpConnection> connect(EventLoop loop) {
        return proxy == null ? direct.connect(loop) : proxy.connect(loop, named);
    }
}
