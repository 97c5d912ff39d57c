package laconic.network.tls;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import laconic.network.ClusterException;

/** Connects to a member's port to diagnose connection problems: no listener, an HTTP port, or mismatched TLS settings. */
public final class PortProbe {

    private static final int CONNECT_MILLIS = 1000;
    private static final int ANSWER_MILLIS = 300;
    private static final int HANDSHAKE_MILLIS = 5000;
    private static final String ALERT = "Received fatal alert: ";

    private static final String HANG_UP =
            " ends the TLS handshake without a reason: it is still starting, or it refuses this process's"
                    + " certificate, or it does not speak TLS";

    private PortProbe() {}

    /** Parses host:port; the result is unresolved for an unknown host. */
    public static InetSocketAddress at(String hostPort) {
        int colon = hostPort.lastIndexOf(':');
        return new InetSocketAddress(hostPort.substring(0, colon), Integer.parseInt(hostPort.substring(colon + 1)));
    }

    public static boolean isListening(InetSocketAddress at) {
        try (Socket socket = new Socket()) {
            socket.connect(at, CONNECT_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Describes the misconfiguration that prevents a connection to this address; null if there is none, or nothing listens.
     *
     * @param tls this process's certificate directory; null without TLS
     */
    public static String misconfiguration(InetSocketAddress at, Path tls) throws ClusterException {
        String target = at.getHostString() + ":" + at.getPort();
        try (Socket socket = new Socket()) {
            socket.connect(at, CONNECT_MILLIS);
            if (tls != null) {
                return handshake(socket, at, tls);
            }
            if (takesPlaintext(socket)) {
                return speaksHttp(socket)
                        ? target + " speaks HTTP, as the port of a member's page and metrics does; the one that members"
                                + " and clients speak to is port in its file, 2551 of cluster-config/server.conf"
                        : null;
            }
            return target + " ends connections without TLS: this process needs a directory of certificates (--tls, or"
                    + " tls.directory of a member), or no member is there";
        } catch (SSLException e) {
            return e.getCause() instanceof EOFException || e.getCause() instanceof SocketException
                    ? target + HANG_UP
                    : target + " and this process do not agree on TLS: " + reason(e, at.getHostString());
        } catch (IOException e) {
            return null; // nothing listens
        }
    }

    /** Whether a member that is starting or ending may cause this {@link #misconfiguration}, too. */
    public static boolean mayPass(String misconfiguration) {
        return misconfiguration.endsWith(HANG_UP);
    }

    /** Sends Akka's connection header. A member without TLS then waits silently; a member with TLS closes the connection. */
    private static boolean takesPlaintext(Socket socket) throws IOException {
        socket.setSoTimeout(ANSWER_MILLIS);
        try {
            socket.getOutputStream().write("AKKA\1".getBytes(StandardCharsets.US_ASCII));
            socket.getInputStream().read();
            return false;
        } catch (SocketTimeoutException silence) {
            return true;
        } catch (IOException reset) {
            return false;
        }
    }

    /** Extends the header already sent to an HTTP request. An HTTP server responds; a member closes the connection. */
    private static boolean speaksHttp(Socket socket) {
        try {
            socket.getOutputStream().write(" / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            return socket.getInputStream().read() == 'H';
        } catch (IOException ended) {
            return false;
        }
    }

    /** Uses TLS 1.2, in which the other end has checked our certificate by the end of the handshake. */
    private static String handshake(Socket plain, InetSocketAddress at, Path tls) throws IOException, ClusterException {
        try (SSLSocket socket = (SSLSocket) TlsCredentials.read(tls)
                .context()
                .getSocketFactory()
                .createSocket(plain, at.getHostString(), at.getPort(), true)) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setProtocols(new String[] {"TLSv1.2"});
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            socket.setSSLParameters(parameters);
            socket.setSoTimeout(HANDSHAKE_MILLIS);
            socket.startHandshake();
            return null;
        } catch (SocketTimeoutException e) {
            return null;
        } catch (SocketException e) { // the connection closed before this end could read the alert
            return at.getHostString() + ":" + at.getPort() + HANG_UP;
        } catch (GeneralSecurityException e) {
            throw ClusterException.badInput("tls: " + e.getMessage(), e);
        }
    }

    private static String reason(SSLException e, String host) {
        String message = String.valueOf(e.getMessage());
        int alert = message.indexOf(ALERT); // The JDK puts the alert's name first.
        if (alert >= 0) {
            return "it refuses this process's certificate (" + message.substring(alert + ALERT.length())
                    + "), which may be of another authority or no longer valid";
        }
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException) {
                return refusal(cause, null, host);
            }
        }
        return "it does not speak TLS (" + message + ")";
    }

    /**
     * Explains to the user why a certificate was refused.
     *
     * @param certificate null if unavailable
     * @param host the host that was dialled; null for an incoming connection
     */
    static String refusal(Throwable refused, X509Certificate certificate, String host) {
        for (Throwable cause = refused; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateExpiredException || cause instanceof CertificateNotYetValidException) {
                return "the other's certificate is not valid now: " + cause.getMessage();
            }
        }
        String message = String.valueOf(refused.getMessage());
        return message.startsWith("No ")
                ? "the other's certificate does not name " + host + ": " + message
                : "the other's certificate is of an authority that ca.crt does not hold"
                        + (certificate == null ? "" : ", " + certificate.getIssuerX500Principal());
    }
}
