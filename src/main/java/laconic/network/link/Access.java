package laconic.network.link;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import laconic.job.election.Participant;
import laconic.network.ClusterException;

/**
 * How one end gets into a run's network. The ends of one process share their outage.
 *
 * @param place of this machine in a {@link SharedInvitation}, as far as it is known
 */
record Access(Identity identity, Token token, ProxySettings proxies, Outage outage, IntSupplier place) {

    Access(Identity identity, Token token, ProxySettings proxies) {
        this(identity, token, proxies, new Outage(), () -> Participant.NO_PLACE);
    }

    Access as(Identity other) {
        return new Access(other, token, proxies, outage, place);
    }

    /** A machine that may lead shows the run's certificate on its port, whichever of its endpoints is meant. */
    Dialer dialer(String peer) {
        boolean isServer = peer.equals(token.serverName());
        Predicate<byte[]> isExpected = shown -> Arrays.equals(shown, token.fingerprint())
                ? isServer || token.hasElection()
                : !isServer && Identity.proves(shown, peer);
        return new Dialer(peer, identity.context(isExpected), token, proxies, place);
    }

    /** Binds a port on all of this machine's addresses; 0 for any. */
    Listener listener(int port, Listener.Admitted admitted) throws ClusterException {
        InetAddress host = Boolean.getBoolean(Endpoint.LOOPBACK_ONLY) ? InetAddress.getLoopbackAddress() : null;
        try {
            return new Listener(new InetSocketAddress(host, port), identity, token, admitted);
        } catch (IOException e) {
            throw ClusterException.badInput("cannot listen on port " + port + ": " + e.getMessage(), e);
        }
    }
}
