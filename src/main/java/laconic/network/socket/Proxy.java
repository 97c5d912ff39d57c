package laconic.network.socket;

import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.proxy.HttpProxyHandler;
import io.netty.handler.proxy.ProxyHandler;
import io.netty.handler.proxy.Socks5ProxyHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import laconic.process.Timeouts;

/**
 * A proxy that opens tunnels, by HTTP's CONNECT or by SOCKS5. The proxy resolves the names of hosts. No message shows the credentials.
 *
 * @param credentials the bytes of USER:PASSWORD, one in each character; empty for none
 */
public record Proxy(String variable, boolean isSocks, HostPort address, String credentials) {

    /** The proxy has given no tunnel. The message names the proxy. */
    public static class Failed extends IOException {
        Failed(String message) {
            super(message);
        }
    }

    /** The proxy itself is at fault, whatever the state of the other endpoint. */
    public static final class Unusable extends Failed {
        Unusable(String message) {
            super(message);
        }
    }

    /** The proxy will give no tunnel until the user changes something. The message is a sentence for the user. */
    public static final class Denied extends Failed {
        Denied(String sentence) {
            super(sentence);
        }
    }

    /** The credentials reach to the last {@code @}, because users often do not escape them. */
    private static final Pattern URL =
            Pattern.compile("(?i)(?:http://|(socks5h?://)|(?!\\w+://))(?:(.*)@)?([^@/]+?)(:[0-9]+)?/?");

    /** Netty has a proxy's answer only in the message of its exception. */
    private static final Pattern ANSWER = Pattern.compile(", (status|authStatus|unexpected authMethod): ([ -~]{1,64})");

    /** @param variable the environment variable that has the URL */
    static Proxy parse(String variable, String url) throws Denied {
        Matcher parts = URL.matcher(url);
        HostPort address = null;
        if (parts.matches()) {
            String usualPort = parts.group(1) == null ? ":80" : ":1080";
            address = HostPort.parse(parts.group(3) + Objects.requireNonNullElse(parts.group(4), usualPort));
        }
        if (address == null) {
            throw new Denied(variable
                    + " is not of the form http://HOST:PORT or socks5://HOST:PORT, with or without USER:PASSWORD@"
                    + " before the host: correct it, or put the first machine into NO_PROXY");
        }
        return new Proxy(
                variable, parts.group(1) != null, address, parts.group(2) == null ? "" : decoded(parts.group(2)));
    }

    /** Latin-1 keeps each byte. A plus, and a percent sign without two digits, stand for themselves. */
    private static String decoded(String credentials) {
        String escaped = new String(credentials.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1)
                .replaceAll("%(?!\\p{XDigit}{2})", "%25")
                .replace("+", "%2B");
        return URLDecoder.decode(escaped + (escaped.contains(":") ? "" : ":"), StandardCharsets.ISO_8859_1);
    }

    /** Opens a tunnel. The result completes on the event loop. */
    public CompletableFuture<TcpConnection> connect(EventLoop loop, HostPort to) {
        return address.resolve()
                .exceptionallyCompose(e -> CompletableFuture.failedFuture(unreachable(e)))
                .thenCompose(found -> SocketRace.run(loop, found, each -> tunnel(loop, each, to)));
    }

    private CompletableFuture<TcpConnection> tunnel(EventLoop loop, InetSocketAddress at, HostPort to) {
        ProxyHandler handler = handler(at);
        handler.setConnectTimeoutMillis(Timeouts.current().handshake().toMillis());
        CompletableFuture<TcpConnection> result = new CompletableFuture<>();
        ChannelFuture connecting =
                SocketRace.bootstrap(loop, handler).connect(InetSocketAddress.createUnresolved(to.host(), to.port()));
        connecting.addListener(connected -> {
            if (!connected.isSuccess()) {
                result.completeExceptionally(unreachable(connected.cause()));
                return;
            }
            TcpConnection connection = new TcpConnection(connecting.channel());
            handler.connectFuture().addListener(answer -> {
                if (answer.isSuccess()) {
                    loop.execute(() -> result.complete(connection)); // The handler first removes its codec.
                } else {
                    connection.close();
                    result.completeExceptionally(failure(answer.cause(), to));
                }
            });
        });
        return result;
    }

    private ProxyHandler handler(InetSocketAddress at) {
        if (isSocks) {
            String[] parts = credentials.split(":", 2);
            return credentials.isEmpty() ? new Socks5ProxyHandler(at) : new Socks5ProxyHandler(at, parts[0], parts[1]);
        }
        HttpHeaders headers = new DefaultHttpHeaders();
        if (!credentials.isEmpty()) {
            byte[] bytes = credentials.getBytes(StandardCharsets.ISO_8859_1);
            headers.add("Proxy-Authorization", "Basic " + Base64.getEncoder().encodeToString(bytes));
        }
        return new HttpProxyHandler(at, headers);
    }

    private Unusable unreachable(Throwable cause) {
        return new Unusable(this + " cannot be reached: " + Failures.reason(cause));
    }

    private Failed failure(Throwable cause, HostPort to) {
        String message = String.valueOf(cause.getMessage());
        Matcher answer = ANSWER.matcher(message);
        if (!answer.find()) {
            boolean isSilent = message.endsWith("timeout") || message.endsWith("disconnected");
            return isSilent || cause.getCause() instanceof IOException
                    ? new Failed(this + " gives no answer" + (isSocks ? "" : "; a SOCKS proxy needs socks5://"))
                    : new Unusable(this + " does not speak " + (isSocks ? "SOCKS5" : "HTTP"));
        }
        String words = answer.group(2).strip();
        if (!isSocks) {
            return httpFailure(words, to);
        }
        if (!answer.group(1).equals("status")) {
            return new Denied(this + " refuses this machine" + adviceOnCredentials());
        }
        String sentence = this + " answers \"" + words + "\"";
        return words.startsWith("FORBIDDEN") ? new Denied(sentence + adviceOnPort(to)) : new Failed(sentence);
    }

    private Failed httpFailure(String status, HostPort to) {
        String sentence = this + " answers \"" + status + "\"";
        return switch (status.split(" ")[0]) {
            case "401", "407" -> new Denied(sentence + adviceOnCredentials()); // tinyproxy has 401 for a wrong password
            case "403" -> new Denied(sentence + adviceOnPort(to));
            case "999" -> new Unusable(this + " does not speak HTTP"); // Netty's status for an unreadable answer
            default -> new Failed(sentence);
        };
    }

    private String adviceOnCredentials() {
        if (credentials.isEmpty()) {
            return ": give a user and a password, as in " + variable + "=" + (isSocks ? "socks5" : "http")
                    + "://USER:PASSWORD@" + address;
        }
        return ": check the user and the password in " + variable
                + (isSocks ? "" : "; Laconic has only Basic authentication");
    }

    private static String adviceOnPort(HostPort to) {
        return " for " + to
                + ": many proxies allow only port 443, so give --invite that port on the first machine; or put "
                + to.host() + " into NO_PROXY, if this machine reaches it directly";
    }

    @Override
    public String toString() {
        return "the proxy " + address + " of " + variable;
    }
}
