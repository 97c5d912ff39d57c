package laconic.network.connection;

import laconic.network.auth.Token;
import laconic.network.socket.Failures;
import laconic.network.socket.HostPort;
import laconic.network.socket.Proxy;
import laconic.network.socket.ProxySettings;

/** Tells a user why no run answers at a token's address. */
public final class Silence {

    private Silence() {}

    /**
     * @param duration such as " yet"
     * @param obstacle the failure of the last attempt; null if none has failed
     */
    public static String sentence(Token token, String duration, Throwable obstacle, ProxySettings proxies) {
        String silence = "no run has answered at " + token.address() + duration;
        if (obstacle instanceof Proxy.Unusable) {
            return silence + ": " + obstacle.getMessage();
        }
        return silence + " (" + (obstacle == null ? "no answer" : Failures.reason(obstacle)) + "): "
                + causes(obstacle, hasProxy(token, proxies))
                + (proxies.ignoresAllProxy()
                        ? "; the SOCKS proxy in ALL_PROXY is not used, so name it in HTTPS_PROXY if this machine needs it"
                        : "");
    }

    private static boolean hasProxy(Token token, ProxySettings proxies) {
        try {
            return proxies.proxyFor(HostPort.parse(token.addresses().getFirst())) != null;
        } catch (Proxy.Denied _) {
            return true;
        }
    }

    private static String causes(Throwable obstacle, boolean hasProxy) {
        if (obstacle != null && Failures.isOfLookUp(obstacle)) {
            return "this machine's name server does not know that name, or does not answer;"
                    + " invite with an address that this machine can look up, or with an IP address";
        }
        return "the token's run has ended or is not started, or "
                + (hasProxy
                        ? "the proxy cannot reach that port (NO_PROXY names the hosts that need no proxy)"
                        : "a firewall blocks that port")
                + ", or the port is mapped to another and the first machine lacks --listen";
    }
}
