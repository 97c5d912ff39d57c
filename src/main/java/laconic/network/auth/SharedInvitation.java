package laconic.network.auth;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.Cipher;
import javax.crypto.KDF;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import laconic.compress.coding.DecodeException;
import laconic.network.ClusterException;
import laconic.network.socket.HostPort;

/**
 * An invitation that is made before its run: a secret, and the addresses of the machines that may lead. All keys follow from the secret and
 * the run's name, so the machines exchange none. That derivation is a stored format.
 */
public final class SharedInvitation {

    /** Whoever reaches a port sees the certificate, and can test guesses against it. So a password is not enough. */
    private static final int SECRET_CHARACTERS_MIN = 32;

    private static final int ADDRESSES_MAX = 9;
    private static final int KEY_BYTES = 32;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;

    private final TlsIdentity identity;
    private final Token token;
    private final SecretKeySpec sealKey;

    /**
     * @param leaders as HOST:PORT
     * @param run tells the runs of one secret apart; may be empty
     */
    public SharedInvitation(List<String> leaders, String secret, String run) throws ClusterException {
        check(leaders);
        if (secret.length() < SECRET_CHARACTERS_MIN) {
            throw ClusterException.badInput("the secret has " + secret.length() + " characters, and needs at least "
                    + SECRET_CHARACTERS_MIN + "; openssl rand -hex 16 makes one");
        }
        identity = TlsIdentity.derived(derived(secret, run, "key"));
        byte[] admission = Arrays.copyOf(derived(secret, run, "token"), Token.SECRET_BYTES);
        token = new Token(String.join(",", leaders), identity.fingerprint(), admission, true);
        sealKey = new SecretKeySpec(derived(secret, run, "seal"), "AES");
    }

    private static void check(List<String> leaders) throws ClusterException {
        for (String each : leaders) {
            HostPort address = HostPort.parse(each);
            if (address == null || address.isWildcard()) {
                throw ClusterException.badInput("the leader's address \"" + each
                        + "\" cannot be dialled; give HOST:PORT or [IPV6-ADDRESS]:PORT, with a port in 1 … 65535");
            }
            if (Collections.frequency(leaders, each) > 1) {
                throw ClusterException.badInput(
                        "the leader's address " + each + " is given twice; each machine has one");
            }
        }
        if (leaders.isEmpty() || leaders.size() > ADDRESSES_MAX) {
            throw ClusterException.badInput(
                    leaders.size() + " machines may lead; give 1 to " + ADDRESSES_MAX + ", usually 3");
        }
    }

    /** HKDF of RFC 5869, without a salt. */
    private static byte[] derived(String secret, String run, String purpose) {
        byte[] label = ("laconic " + purpose + " " + run).getBytes(StandardCharsets.UTF_8);
        HKDFParameterSpec derivation = HKDFParameterSpec.ofExtract()
                .addIKM(secret.getBytes(StandardCharsets.UTF_8))
                .thenExpand(label, KEY_BYTES);
        try {
            return KDF.getInstance("HKDF-SHA256").deriveData(derivation);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java has no HKDF-SHA256", e);
        }
    }

    public static String newSecret() {
        return HexFormat.of().formatHex(Token.newSecret());
    }

    /** Admits a machine that trains and votes, but can neither lead nor stop the run. */
    public Token token() {
        return token;
    }

    public TlsIdentity identity() {
        return identity;
    }

    /** Encrypts what machines with only the token store, but must neither read nor change. */
    public byte[] seal(byte[] plain) {
        byte[] nonce = Arrays.copyOf(Token.newSecret(), NONCE_BYTES);
        try {
            byte[] sealed = cipher(Cipher.ENCRYPT_MODE, nonce).doFinal(plain);
            return ByteBuffer.allocate(NONCE_BYTES + sealed.length)
                    .put(nonce)
                    .put(sealed)
                    .array();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java has no AES-GCM", e);
        }
    }

    public byte[] unseal(byte[] sealed) throws DecodeException {
        try {
            return cipher(Cipher.DECRYPT_MODE, sealed).doFinal(sealed, NONCE_BYTES, sealed.length - NONCE_BYTES);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new DecodeException("bytes that this invitation has not sealed");
        }
    }

    private Cipher cipher(int mode, byte[] nonce) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, sealKey, new GCMParameterSpec(TAG_BITS, nonce, 0, NONCE_BYTES));
        return cipher;
    }
}
