package laconic.network.auth;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import laconic.network.ClusterException;
import laconic.network.socket.HostPort;

/**
 * Admits a machine to one run: the first machine's address, the SHA-256 of its certificate, and a secret. Only {@link #text} shows it.
 *
 * <p>A run has one common token. The owner's key also gives a token for each name, so no machine needs a list of these tokens.
 */
public final class Token {

    /** The place of a machine that has none of the {@link #addresses}. */
    public static final int NO_PLACE = -1;

    public static final int SECRET_BYTES = 16;

    private static final int FINGERPRINT_BYTES = 32;
    private static final String PREFIX = "lac1_";

    /** Such a token has the addresses of all machines that may lead. */
    private static final String ELECTION_PREFIX = "lac2_";

    /** Such a token is for one name. After the fingerprint it has the peers' secret, whether the run has an election, and the name. */
    private static final String NAMED_PREFIX = "lac3_";

    private final String address;
    private final byte[] fingerprint;
    private final Pass pass;
    private final byte[] peerSecret;
    private final boolean hasElection;

    public Token(String address, byte[] fingerprint, byte[] secret) {
        this(address, fingerprint, secret, false);
    }

    Token(String address, byte[] fingerprint, byte[] secret, boolean hasElection) {
        this(address, fingerprint, new Pass(Pass.Kind.COMMON, "", secret), derived(secret, "peers"), hasElection);
    }

    private Token(String address, byte[] fingerprint, Pass pass, byte[] peerSecret, boolean hasElection) {
        this.address = address;
        this.fingerprint = fingerprint;
        this.pass = pass;
        this.peerSecret = peerSecret;
        this.hasElection = hasElection;
    }

    public static byte[] newSecret() {
        byte[] secret = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        return secret;
    }

    /** The beginning of an HMAC-SHA256. The users' tokens depend on it, so it is a stored format. */
    private static byte[] derived(byte[] key, String label) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
            return Arrays.copyOf(mac.doFinal(("laconic " + label).getBytes(StandardCharsets.UTF_8)), SECRET_BYTES);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java has no HMAC-SHA256", e);
        }
    }

    private static byte[] secretOf(String name, TlsIdentity key) {
        return derived(key.privateBytes(), "machine " + name);
    }

    /** @throws ClusterException if the text is no token, as after a typing error. The message does not repeat the text. */
    public static Token parse(String text) throws ClusterException {
        String given = text.strip();
        if (given.matches("(lac[12]_|lac3_[\\w-]{28})[\\w-]{70,4000}") && (given.length() - PREFIX.length()) % 4 != 1) {
            ByteBuffer in = ByteBuffer.wrap(Base64.getUrlDecoder().decode(given.substring(PREFIX.length())));
            byte[] secret = take(in, SECRET_BYTES);
            byte[] fingerprint = take(in, FINGERPRINT_BYTES);
            Token token = given.startsWith(NAMED_PREFIX)
                    ? readNamed(in, fingerprint, secret)
                    : new Token(rest(in), fingerprint, secret, given.startsWith(ELECTION_PREFIX));
            if (token.text().equals(given)
                    && token.name().map(Pass::isName).orElse(true)
                    && token.addresses().stream().allMatch(each -> HostPort.parse(each) != null)) {
                return token;
            }
        }
        throw ClusterException.badInput(
                "the token is damaged or incomplete: copy all of it from the line that laconic join --invite has printed");
    }

    private static Token readNamed(ByteBuffer in, byte[] fingerprint, byte[] secret) {
        byte[] peerSecret = take(in, SECRET_BYTES);
        boolean hasElection = in.get() != 0;
        String[] words = rest(in).split(" ", 2);
        Pass pass = new Pass(Pass.Kind.OWN, words[0], secret);
        return new Token(words[words.length - 1], fingerprint, pass, peerSecret, hasElection);
    }

    private static byte[] take(ByteBuffer in, int count) {
        byte[] bytes = new byte[count];
        in.get(bytes);
        return bytes;
    }

    private static String rest(ByteBuffer in) {
        return new String(take(in, in.remaining() - Integer.BYTES), StandardCharsets.UTF_8);
    }

    /** The token for the user to copy. It ends with a checksum, which finds typing errors. */
    public String text() {
        boolean isNamed = name().isPresent();
        byte[] words = (isNamed ? pass.machine() + " " + address : address).getBytes(StandardCharsets.UTF_8);
        int named = isNamed ? SECRET_BYTES + 1 : 0;
        ByteBuffer out = ByteBuffer.allocate(SECRET_BYTES + FINGERPRINT_BYTES + named + words.length + Integer.BYTES)
                .put(pass.secret())
                .put(fingerprint);
        if (isNamed) {
            out.put(peerSecret).put((byte) (hasElection ? 1 : 0));
        }
        out.put(words);
        CRC32C sum = new CRC32C();
        sum.update(out.array(), 0, out.position());
        return (isNamed ? NAMED_PREFIX : hasElection ? ELECTION_PREFIX : PREFIX)
                + Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(out.putInt((int) sum.getValue()).array());
    }

    /** @param key the run's */
    public Token forName(String name, TlsIdentity key) {
        return new Token(
                address, fingerprint, new Pass(Pass.Kind.OWN, name, secretOf(name, key)), peerSecret, hasElection);
    }

    /** The same token, whose greetings tell this machine's name. A token for one name keeps its own. */
    public Token shownBy(String machine) {
        Pass shown = name().isPresent() ? pass : new Pass(Pass.Kind.COMMON, machine, pass.secret());
        return new Token(address, fingerprint, shown, peerSecret, hasElection);
    }

    /** Empty for the common token. */
    public Optional<String> name() {
        return pass.provenName();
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

    /** Only for an end that has shown the run's certificate. */
    public Pass pass() {
        return pass;
    }

    public Pass peerPass() {
        return new Pass(Pass.Kind.PEER, "", peerSecret);
    }

    /** @param own the identity that the dialled end has shown. Only the run's key confirms a token for one name */
    public boolean accepts(Pass shown, TlsIdentity own) {
        return switch (shown.kind()) {
            case COMMON -> name().isEmpty() && shown.hasSecret(pass.secret());
            case OWN -> shown.hasSecret(secretOf(shown.machine(), own));
            case PEER -> shown.hasSecret(peerSecret);
        };
    }
}
