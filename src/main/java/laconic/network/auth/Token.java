package laconic.network.auth;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.zip.CRC32C;
import laconic.network.ClusterException;
import laconic.network.socket.HostPort;

/** Admits a machine to one run: the first machine's address, the SHA-256 of its certificate, and a secret. Only {@link #text} shows it. */
public final class Token {

    /** The place of a machine that has none of the {@link #addresses}. */
    public static final int NO_PLACE = -1;

    public static final int SECRET_BYTES = 16;

    private static final int FINGERPRINT_BYTES = 32;
    private static final String PREFIX = "lac1_";

    /** Such a token has the addresses of all machines that may lead. Earlier releases refuse it. */
    private static final String ELECTION_PREFIX = "lac2_";

    private final String address;
    private final byte[] fingerprint;
    private final byte[] secret;
    private final boolean hasElection;

    public Token(String address, byte[] fingerprint, byte[] secret) {
        this(address, fingerprint, secret, false);
    }

    Token(String address, byte[] fingerprint, byte[] secret, boolean hasElection) {
        this.hasElection = hasElection;
        this.address = address;
        this.fingerprint = fingerprint;
        this.secret = secret;
    }

    public static byte[] newSecret() {
        byte[] secret = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        return secret;
    }

    /** @throws ClusterException if the text is no token, as after a typing error. The message does not repeat the text. */
    public static Token parse(String text) throws ClusterException {
        String given = text.strip();
        if (given.matches("lac[12]_[\\w-]{70,4000}") && (given.length() - PREFIX.length()) % 4 != 1) {
            ByteBuffer in = ByteBuffer.wrap(Base64.getUrlDecoder().decode(given.substring(PREFIX.length())));
            byte[] secret = take(in, SECRET_BYTES);
            byte[] fingerprint = take(in, FINGERPRINT_BYTES);
            String address = new String(take(in, in.remaining() - Integer.BYTES), StandardCharsets.UTF_8);
            Token token = new Token(address, fingerprint, secret, given.startsWith(ELECTION_PREFIX));
            if (token.text().equals(given)
                    && token.addresses().stream().allMatch(each -> HostPort.parse(each) != null)) {
                return token;
            }
        }
        throw ClusterException.badInput(
                "the token is damaged or incomplete: copy all of it from the line that laconic join --invite has printed");
    }

    private static byte[] take(ByteBuffer in, int count) {
        byte[] bytes = new byte[count];
        in.get(bytes);
        return bytes;
    }

    /** The token for the user to copy. It ends with a checksum, which finds typing errors. */
    public String text() {
        byte[] where = address.getBytes(StandardCharsets.UTF_8);
        ByteBuffer out = ByteBuffer.allocate(SECRET_BYTES + FINGERPRINT_BYTES + where.length + Integer.BYTES)
                .put(secret)
                .put(fingerprint)
                .put(where);
        CRC32C sum = new CRC32C();
        sum.update(out.array(), 0, out.position());
        return (hasElection ? ELECTION_PREFIX : PREFIX)
                + Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(out.putInt((int) sum.getValue()).array());
    }

    /** Whether the token is of a {@link SharedInvitation}, whose machines elect their leader. Otherwise the first machine leads for good. */
    public boolean hasElection() {
        return hasElection;
    }

    /** The machines that may lead. An address's index is its machine's <b>place</b>. */
    public List<String> addresses() {
        return List.of(address.split(","));
    }

    /** The name of the server's endpoint, on whichever machine that is. It tells runs apart, and is no secret. */
    public String serverName() {
        return TlsIdentity.name("server", fingerprint);
    }

    /** The {@link #addresses} as texts of {@link HostPort}, with commas between them. */
    public String address() {
        return address;
    }

    public byte[] fingerprint() {
        return fingerprint;
    }

    public byte[] secret() {
        return secret;
    }

    /** Compares in constant time. */
    public boolean hasSecret(byte[] shown) {
        return MessageDigest.isEqual(secret, shown);
    }
}
