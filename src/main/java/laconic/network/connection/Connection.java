package laconic.network.connection;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import laconic.network.auth.TlsIdentity;
import laconic.network.socket.HostPort;
import laconic.network.socket.Proxy;
import laconic.network.socket.Threads;
import laconic.network.tls.TlsEngines;
import laconic.process.Timeouts;

/** One TLS connection between two endpoints, and its handshake: the dialling end sends a {@link Hello}, and gets a {@link Welcome}. */
public final class Connection implements AutoCloseable {

    /** The most bytes of one TLS record. */
    public static final int RECORD = 1 << 14;

    /** The time for a handshake. */
    static final int HANDSHAKE_MILLIS = Timeouts.millis(Timeouts.current().handshake());

    private static final int TEXT_MAX = 4 << 20;

    /**
     * @param name of the dialling endpoint
     * @param terms the server endpoint's description of its run; empty except on its control connections
     */
    public record Welcome(String name, String terms) {}

    public record Ports(int lower, int higher) {}

    /** The other end will never accept this endpoint. The message is a sentence for the user. */
    public static final class Refused extends IOException {
        Refused(String sentence) {
            super(sentence);
        }
    }

    private enum Verdict {
        WELCOME,
        WRONG_SECRET,
        OTHER_RELEASE
    }

    private final Socket plain;
    private final SSLSocket secured;
    private final DataInputStream in;
    private final DataOutputStream out;

    /** Takes over the socket, and runs the TLS handshake. */
    Connection(Socket plain, SSLContext context, boolean dials) throws IOException {
        this(plain, context, dials, plain.getInetAddress().getHostAddress());
    }

    /** @param host as it was dialled. TLS sends a name along, by which a gateway may admit the connection */
    private Connection(Socket plain, SSLContext context, boolean dials, String host) throws IOException {
        this.plain = plain;
        plain.setTcpNoDelay(true);
        plain.setSoTimeout(HANDSHAKE_MILLIS);
        secured = (SSLSocket) context.getSocketFactory().createSocket(plain, host, plain.getPort(), true);
        SSLParameters parameters = TlsEngines.parameters();
        parameters.setProtocols(new String[] {"TLSv1.3"});
        secured.setUseClientMode(dials);
        secured.setSSLParameters(parameters);
        secured.startHandshake();
        in = new DataInputStream(new BufferedInputStream(secured.getInputStream(), RECORD));
        out = new DataOutputStream(new BufferedOutputStream(secured.getOutputStream(), RECORD));
    }

    /**
     * Nothing is sent before the other end has shown the certificate that {@code context} expects.
     *
     * @param proxy null for a direct connection
     */
    public static Connection dial(HostPort address, Proxy proxy, SSLContext context) throws IOException {
        Socket socket = proxy == null ? address.connect() : proxy.connect(address);
        try {
            return new Connection(socket, context, true, address.host());
        } catch (IOException e) {
            Threads.close(socket);
            throw e.getCause() instanceof TlsIdentity.Unexpected
                    ? new Refused(
                            "has another certificate than the token names: the token's run has ended, or this is another machine"
                                    + (proxy == null ? "" : ", or " + proxy + " inspects TLS"))
                    : e;
        }
    }

    /** Closes the connection unless the other end welcomes it. */
    public Welcome greet(Hello hello) throws IOException {
        try {
            HelloCodec.write(hello, out);
            out.flush();
            int verdict = in.readUnsignedByte();
            if (verdict != Verdict.WELCOME.ordinal()) {
                throw new Refused(
                        verdict == Verdict.WRONG_SECRET.ordinal()
                                ? "does not accept the token: copy it again from the line that laconic join --invite has printed"
                                : "runs another release of Laconic: install the same one on all machines");
            }
            return new Welcome(in.readUTF(), new String(readBytes(TEXT_MAX), StandardCharsets.UTF_8));
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** Reads the dialling end's greeting. An end of another release is told so, and the result is empty. */
    Optional<Hello> readHello() throws IOException {
        Optional<Hello> hello = HelloCodec.read(in);
        if (hello.isEmpty()) {
            answer(Verdict.OTHER_RELEASE);
        }
        return hello;
    }

    public void refuseSecret() throws IOException {
        answer(Verdict.WRONG_SECRET);
    }

    private void answer(Verdict verdict) throws IOException {
        out.write(verdict.ordinal());
        out.flush();
    }

    public void welcome(Welcome welcome) throws IOException {
        out.write(Verdict.WELCOME.ordinal());
        out.writeUTF(welcome.name);
        writeBytes(welcome.terms.getBytes(StandardCharsets.UTF_8));
        out.flush();
    }

    public static <T> T readKind(DataInputStream in, T[] kinds) throws IOException {
        int kind = in.readUnsignedByte();
        if (kind >= kinds.length) {
            throw new IOException("an unknown kind of message, " + kind);
        }
        return kinds[kind];
    }

    public static int readLength(DataInputStream in, int most) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > most) {
            throw new IOException("a message of " + length + " bytes");
        }
        return length;
    }

    /** Reads a length, and that many bytes. */
    public byte[] readBytes(int most) throws IOException {
        byte[] bytes = new byte[readLength(in, most)];
        in.readFully(bytes);
        return bytes;
    }

    public void writeBytes(byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    public DataInputStream in() {
        return in;
    }

    public DataOutputStream out() {
        return out;
    }

    /** Makes a read fail after {@code millis} without data. */
    public void expectHeartbeats(int millis) throws IOException {
        plain.setSoTimeout(millis);
    }

    public byte[] peerFingerprint() throws IOException {
        return TlsIdentity.fingerprint(secured.getSession().getPeerCertificates()[0]);
    }

    /** The other end's address, as this machine sees it. With a proxy in between, it is the proxy's. */
    public String host() {
        return plain.getInetAddress().getHostAddress();
    }

    /**
     * The two ports of a connection on the loopback; empty for any other connection. Both ends get the same result, unless a tunnel or a
     * proxy lies between them.
     */
    public Optional<Ports> loopbackPorts() {
        if (!plain.getInetAddress().isLoopbackAddress()) {
            return Optional.empty();
        }
        int remote = plain.getPort();
        int local = plain.getLocalPort();
        return Optional.of(new Ports(Math.min(remote, local), Math.max(remote, local)));
    }

    /** Closes the plain socket: closing TLS would wait for a blocked writer. */
    @Override
    public void close() {
        Threads.close(plain);
    }
}
