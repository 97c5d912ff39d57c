package laconic.network.socket;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URL;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import laconic.process.Timeouts;

/**
 * An HTTP proxy, which opens tunnels with CONNECT. No message shows its credentials.
 *
 * @param authorization a line of the request; empty without credentials
 */
public record Proxy(String variable, HostPort address, String authorization) {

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
    private static final Pattern URL = Pattern.compile("(?i)(?:http://|(?!\\w+://))(?:(.*)@)?([^@/]+?)(:[0-9]+)?/?");

    private static final Pattern STATUS = Pattern.compile("HTTP/1\\.[01] +(([0-9]{3})[ -~]{0,60})");
    private static final int HEADER_MAX = 1 << 16;

    /** @param variable the environment variable that has the URL */
    static Proxy parse(String variable, String url) throws Denied {
        Matcher parts = URL.matcher(url);
        HostPort address = parts.matches()
                ? HostPort.parse(parts.group(2) + (parts.group(3) == null ? ":80" : parts.group(3)))
                : null;
        if (address == null) {
            throw new Denied(
                    variable + " is not of the form http://HOST:PORT or http://USER:PASSWORD@HOST:PORT: correct it, or"
                            + " put the first machine into NO_PROXY");
        }
        return new Proxy(variable, address, parts.group(1) == null ? "" : authorization(parts.group(1)));
    }

    private static String authorization(String credentials) {
        // Latin-1 keeps each byte. A plus, and a percent sign without two digits, stand for themselves.
        String escaped = new String(credentials.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1)
                .replaceAll("%(?!\\p{XDigit}{2})", "%25")
                .replace("+", "%2B");
        byte[] bytes = URLDecoder.decode(escaped + (escaped.contains(":") ? "" : ":"), StandardCharsets.ISO_8859_1)
                .getBytes(StandardCharsets.ISO_8859_1);
        return "Proxy-Authorization: Basic " + Base64.getEncoder().encodeToString(bytes) + "\r\n";
    }

    /** Opens a tunnel. The proxy resolves the host's name. */
    public Socket connect(HostPort to) throws Failed {
        Socket socket;
        try {
            socket = address.connect();
        } catch (IOException e) {
            throw new Unusable(this + " cannot be reached: " + e.getMessage());
        }
        try {
            socket.setSoTimeout(Timeouts.millis(Timeouts.current().handshake()));
            String request = "CONNECT " + to + " HTTP/1.1\r\nHost: " + to + "\r\n" + authorization + "\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            check(readHeader(socket.getInputStream()), to);
            return socket;
        } catch (IOException e) {
            Threads.close(socket);
            throw e instanceof Failed failed ? failed : new Failed(this + " gives no answer: " + e.getMessage());
        }
    }

    /** Reads single bytes, because the bytes after the header belong to the tunnel. */
    private static String readHeader(InputStream in) throws IOException {
        StringBuilder header = new StringBuilder();
        while (header.length() < HEADER_MAX && header.indexOf("\n\n", header.length() - 2) < 0) {
            int next = in.read();
            if (next < 0) {
                throw new IOException("the connection was closed");
            }
            if (next != '\r') {
                header.append((char) next);
            }
        }
        return header.toString();
    }

    private void check(String header, HostPort to) throws Failed {
        Matcher status = STATUS.matcher(header);
        if (!status.lookingAt()) {
            throw new Unusable(this + " does not speak HTTP");
        }
        String answer = this + " answers \"" + status.group(1).strip() + "\"";
        switch (status.group(2)) {
            case "401", "407" -> // tinyproxy answers a wrong password with 401
                throw new Denied(answer
                        + (authorization.isEmpty()
                                ? ": give a user and a password, as in " + variable + "=http://USER:PASSWORD@" + address
                                : ": check the user and the password in " + variable
                                        + "; Laconic has only Basic authentication"));
            case "403" ->
                throw new Denied(answer + " for " + to
                        + ": many proxies allow only port 443, so give --invite that port on the first machine; or put "
                        + to.host() + " into NO_PROXY, if this machine reaches it directly");
            default -> {
                if (!status.group(2).startsWith("2")) {
                    throw new Failed(answer);
                }
            }
        }
    }

    @Override
    public String toString() {
        return "the proxy " + address + " of " + variable;
    }
}
