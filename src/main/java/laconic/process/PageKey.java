package laconic.process;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;

/**
 * The secret part of a live page's address, as in {@code http://127.0.0.1:40645/KEY/}. Every user of a computer reaches its ports, but
 * only the run's user sees the printed address.
 *
 * @param text empty for a page that is open to all
 */
public record PageKey(String text) {

    public static final PageKey NONE = new PageKey("");

    private static final String VARIABLE = "LACONIC_PAGE_KEY";
    private static final int DRAWN_BYTES = 12;
    private static final String DRAWN = draw();

    public PageKey {
        if (!text.matches("[\\w-]*")) {
            throw new IllegalArgumentException(VARIABLE + " may have only letters, digits, hyphens and underscores");
        }
    }

    /** The user's key, or else one that stays for the life of this process. */
    public static PageKey ofProcess() {
        return new PageKey(System.getenv().getOrDefault(VARIABLE, DRAWN));
    }

    private static String draw() {
        byte[] bytes = new byte[DRAWN_BYTES];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /** What follows the port in the page's address. The page's links are relative, and so need the last slash. */
    public String path() {
        return text.isEmpty() ? "" : "/" + text + "/";
    }

    /** The requested path without this key; empty if the path does not begin with the key. */
    public Optional<String> open(String requested) {
        String own = path();
        boolean matches = requested.length() >= own.length()
                && MessageDigest.isEqual(bytes(own), bytes(requested.substring(0, own.length())));
        return matches ? Optional.of(requested.substring(Math.max(0, own.length() - 1))) : Optional.empty();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
