package laconic.network.auth;

import java.security.MessageDigest;
import java.util.Optional;

/**
 * What the dialling end of a connection shows to be admitted.
 *
 * @param machine the machine's name. Only a pass of the kind {@link Kind#OWN} proves that name
 */
public record Pass(Kind kind, String machine, byte[] secret) {

    public static final int NAME_LENGTH_MAX = 100;

    /** The order is the format of a greeting. */
    public enum Kind {
        /** Of the run's common token. */
        COMMON,
        /** Of a token for one name, which the owner can revoke. */
        OWN,
        /** For the port of another worker, which must learn no token. All machines of a run have the same one. */
        PEER
    }

    /** Whether a user may give a machine this name. */
    public static boolean isName(String name) {
        return name.matches("\\w[\\w.-]{0," + (NAME_LENGTH_MAX - 1) + "}");
    }

    /** The name that the owner has given to this pass's token. */
    public Optional<String> provenName() {
        return kind == Kind.OWN ? Optional.of(machine) : Optional.empty();
    }

    /** Compares in constant time. */
    boolean hasSecret(byte[] expected) {
        return MessageDigest.isEqual(expected, secret);
    }
}
