package laconic.network.call;

import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import laconic.network.auth.SharedInvitation;
import laconic.network.auth.TlsIdentity;
import laconic.network.auth.Token;
import laconic.network.connection.Access;
import laconic.network.socket.ProxySettings;

/** Makes {@link RunCall}s to one run, as its owner or with a token. */
public final class Caller {
    private final Access access;
    private final Optional<TlsIdentity> key;
    private final List<String> addresses;

    private Caller(Access access, Optional<TlsIdentity> key, List<String> addresses) {
        this.access = access;
        this.key = key;
        this.addresses = addresses;
    }

    /** @param key the run's; empty for a caller that is not the owner */
    public static Caller of(Token token, Optional<TlsIdentity> key) {
        Access access = new Access(key.orElseGet(TlsIdentity::create), token, new ProxySettings(System.getenv()));
        return new Caller(access, key, token.addresses());
    }

    public static Caller of(SharedInvitation invitation) {
        return of(invitation.token(), Optional.of(invitation.identity()));
    }

    /** Also dials this address. Behind a router, a machine may not reach its own public address. */
    public Caller alsoAt(String address) {
        return new Caller(
                access,
                key,
                Stream.concat(addresses.stream(), Stream.of(address)).distinct().toList());
    }

    public Token token() {
        return access.token();
    }

    /** Empty unless this is the owner. */
    public Optional<TlsIdentity> key() {
        return key;
    }

    /** Where the leader may be. */
    public List<String> addresses() {
        return addresses;
    }

    public ProxySettings proxies() {
        return access.proxies();
    }

    /**
     * @param silence the longest wait for the answer's next bytes
     * @throws IOException if the machine does not answer, or does not lead
     */
    public void call(RunCall call, String address, Duration silence, RunCall.Exchange exchange) throws IOException {
        try (CallStreams streams = CallStreams.dial(access, address, call.purpose(), silence)) {
            exchange.run(streams.in(), streams.out());
        } catch (EOFException e) {
            throw new IOException("it does not lead", e);
        }
    }
}
