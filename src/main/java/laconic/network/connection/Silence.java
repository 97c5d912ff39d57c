package laconic.network.connection;

import laconic.network.auth.Token;
import laconic.network.socket.Failures;
import laconic.network.socket.Proxy;

/** Tells a user why no run answers at a token's address. */
public final class Silence {

    private Silence() {}

    /**
     * @param duration such as " yet"
     * @param obstacle the failure of the last attempt; null if none has failed
     */
    public static String sentence(Token token, String duration, Throwable obstacle, boolean hasProxy) {
        String silence = "no run has answered at " + token.address() + duration;
        if (obstacle instanceof Proxy.Unusable) {
            return silence + ": " + obstacle.getMessage();
        }
        return silence + " (" + (obstacle == null ? "no answer" : Failures.reason(obstacle))
                + "): the token's run has ended or is not started, or "
                + (hasProxy
                        ? "the proxy cannot reach that port (NO_PROXY names the hosts that need no proxy)"
                        : "a firewall blocks that port")
                + ", or the port is mapped to another and the first machine lacks --listen";
    }
}
