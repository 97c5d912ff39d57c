package laconic.network.connection;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import laconic.network.ClusterException;
import laconic.network.auth.Pass;
import laconic.network.auth.SharedInvitation;
import laconic.network.auth.TlsIdentity;
import laconic.network.auth.Token;
import laconic.network.socket.ProxySettings;
import laconic.network.socket.Throttle;

/**
 * How one end gets into a run's network. The ends of one process share their throttle and their removals.
 *
 * @param place of this machine in a {@link SharedInvitation}, as far as it is known
 */
public record Access(
        TlsIdentity identity,
        Token token,
        ProxySettings proxies,
        Throttle throttle,
        Removals removals,
        IntSupplier place) {

    /** With this system property an endpoint listens only on the loopback, for runs within one computer. */
    public static final String LOOPBACK_ONLY = "laconic.loopback-only";

    public Access(TlsIdentity identity, Token token, ProxySettings proxies) {
        this(identity, token, proxies, new Throttle(), new Removals(), () -> Token.NO_PLACE);
    }

    /** For a process that shows the invitation's key. */
    public static Access of(SharedInvitation invitation) {
        return new Access(invitation.identity(), invitation.token(), new ProxySettings(System.getenv()));
    }

    public Access as(TlsIdentity other) {
        return new Access(other, token, proxies, throttle, removals, place);
    }

    /** Whether a greeting has a pass of this run. The peers' pass is only for links. */
    boolean admits(Hello hello) {
        return token.accepts(hello.pass(), identity)
                && hello.fits(token)
                && (hello instanceof Hello.Link || hello.pass().kind() != Pass.Kind.PEER);
    }

    /** A machine that may lead shows the run's certificate on its port, whichever of its endpoints is meant. */
    public Dialer dialer(String peer) {
        boolean isServer = peer.equals(token.serverName());
        Predicate<byte[]> isExpected = shown -> Arrays.equals(shown, token.fingerprint())
                ? isServer || token.hasElection()
                : !isServer && TlsIdentity.proves(shown, peer);
        return new Dialer(peer, identity.context(isExpected), this);
    }

    /** Binds a port on all of this machine's addresses; 0 for any. */
    public Listener listener(int port, Listener.Admitted admitted) throws ClusterException {
        InetAddress host = Boolean.getBoolean(LOOPBACK_ONLY) ? InetAddress.getLoopbackAddress() : null;
        try {
            return new Listener(new InetSocketAddress(host, port), this, admitted);
        } catch (IOException e) {
            throw ClusterException.badInput("cannot listen on port " + port + ": " + e.getMessage(), e);
        }
    }
}
