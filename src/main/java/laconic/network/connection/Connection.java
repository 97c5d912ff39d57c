package laconic.network.connection;

import io.netty.channel.ChannelFuture;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import laconic.compress.coding.Sha256;
import laconic.network.Release;
import laconic.network.auth.TlsIdentity;
import laconic.network.socket.Lifetime;
import laconic.network.socket.TcpConnection;
import laconic.network.tls.TlsEngines;

/** One TLS connection between two endpoints, and its greeting: the dialling end sends a {@link Hello}, and gets a {@link Welcome}. */
public final class Connection implements AutoCloseable {

    /** The most bytes of one TLS record. */
    public static final int RECORD = 1 << 14;

    private static final int HELLO_BYTES_MAX = 1 << 13;
    private static final int TEXT_MAX = 4 << 20;

    /**
     * @param name of the dialling endpoint
     * @param terms the server endpoint's description of its run; empty except on its control connections
     */
    public record Welcome(String name, String terms) {}

    /** The other end will never accept this endpoint. The message is a sentence for the user. */
    public static class Refused extends IOException {
        Refused(String sentence) {
            super(sentence);
        }
    }

    /** The owner has revoked this end's token. The message is a whole sentence. */
    public static final class Removed extends Refused {
        Removed() {
            super("the run's owner has removed this token's machine; a return needs a token for another name");
        }
    }

    /** The other end does not have the link that the greeting names. */
    public static final class UnknownLink extends IOException {
        UnknownLink() {
            super("the other end has given up the link");
        }
    }

    /** The order is the format. Other releases read {@link #OTHER_RELEASE}, so it keeps its place. */
    private enum Verdict {
        WELCOME,
        WRONG_SECRET,
        OTHER_RELEASE,
        UNKNOWN_LINK,
        REMOVED
    }

    private final TcpConnection tcp;

    Connection(TcpConnection tcp) {
        this.tcp = tcp;
    }

    public TcpConnection tcp() {
        return tcp;
    }

    static SSLEngine configured(SSLEngine engine, boolean dials) {
        SSLParameters parameters = TlsEngines.parameters();
        parameters.setProtocols(new String[] {"TLSv1.3"});
        engine.setUseClientMode(dials);
        engine.setSSLParameters(parameters);
        return engine;
    }

    CompletableFuture<Welcome> greet(Hello hello) {
        CompletableFuture<Welcome> welcome = tcp.readOne(2 * TEXT_MAX, Connection::readWelcome);
        tcp.write(out -> HelloCodec.write(hello, out));
        return welcome;
    }

    private static Welcome readWelcome(DataInputStream in) throws IOException {
        return switch (readKind(in, Verdict.values())) {
            case WELCOME -> new Welcome(in.readUTF(), readText(in));
            case WRONG_SECRET ->
                throw new Refused(
                        "does not accept the token: copy it again from the line that laconic join --invite has printed");
            case OTHER_RELEASE -> throw new Refused(Release.OTHER);
            case UNKNOWN_LINK -> throw new UnknownLink();
            case REMOVED -> throw new Removed();
        };
    }

    private static String readText(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > TEXT_MAX) {
            throw new IOException("a message of " + length + " bytes");
        }
        if (in.available() < length) {
            throw new EOFException();
        }
        return new String(in.readNBytes(length), StandardCharsets.UTF_8);
    }

    public static <T> T readKind(DataInputStream in, T[] kinds) throws IOException {
        int kind = in.readUnsignedByte();
        if (kind >= kinds.length) {
            throw new IOException("an unknown kind of message, " + kind);
        }
        return kinds[kind];
    }

    /** The result is empty if the dialling end is of another release. */
    CompletableFuture<Optional<Hello>> readHello() {
        return tcp.readOne(HELLO_BYTES_MAX, HelloCodec::read);
    }

    void refuseRelease() {
        refuse(Verdict.OTHER_RELEASE);
    }

    public void refuseSecret() {
        refuse(Verdict.WRONG_SECRET);
    }

    void refuseRemoved() {
        refuse(Verdict.REMOVED);
    }

    public void refuseUnknownLink() {
        refuse(Verdict.UNKNOWN_LINK);
    }

    private void refuse(Verdict verdict) {
        tcp.write(out -> out.write(verdict.ordinal())).addListener(written -> close());
    }

    public ChannelFuture welcome(Welcome welcome) {
        byte[] terms = welcome.terms.getBytes(StandardCharsets.UTF_8);
        return tcp.write(out -> {
            out.write(Verdict.WELCOME.ordinal());
            out.writeUTF(welcome.name);
            out.writeInt(terms.length);
            out.write(terms);
        });
    }

    public void welcomeAndClose(Welcome welcome) {
        welcome(welcome).addListener(written -> close());
    }

    /** Runs the work on this connection's event loop when {@code earlier} has completed. A failure of either closes the connection. */
    public void after(CompletableFuture<?> earlier, Lifetime.Work work) {
        earlier.whenCompleteAsync(
                (result, failure) -> {
                    if (failure != null) {
                        tcp.fail(failure);
                    } else if (!tcp.closed().isDone()) {
                        run(work);
                    }
                },
                tcp.loop());
    }

    /** Runs the work on the calling thread. A failure closes the connection. */
    public void run(Lifetime.Work work) {
        try {
            work.run();
        } catch (IOException | RuntimeException | Error e) {
            tcp.fail(e);
        }
    }

    public byte[] peerFingerprint() throws IOException {
        return TlsIdentity.fingerprint(tcp.session().getPeerCertificates()[0]);
    }

    /** The other end's address, as this machine sees it. With a proxy in between, it is the proxy's. */
    public String host() {
        return tcp.host();
    }

    public boolean isOnLoopback() {
        return tcp.remoteAddress().getAddress().isLoopbackAddress();
    }

    @Override
    public void close() {
        tcp.close();
    }

    /** Both ends get the same hash, unless a router, a tunnel or a proxy has changed an address. */
    public long hashOfEnds() {
        String ends = Stream.of(tcp.localAddress(), tcp.remoteAddress())
                .map(each -> Arrays.toString(each.getAddress().getAddress()) + each.getPort())
                .sorted()
                .collect(Collectors.joining());
        return ByteBuffer.wrap(Sha256.of(ends.getBytes(StandardCharsets.UTF_8))).getLong();
    }
}
