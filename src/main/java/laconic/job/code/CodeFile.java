package laconic.job.code;

import java.util.HexFormat;
import laconic.compress.coding.Sha256;

/**
 * One file of a {@link Project}.
 *
 * @param name relative to the project's folder, with slashes
 * @param sha256 of the content, in lower-case hex
 */
public record CodeFile(String name, int size, String sha256, boolean isExecutable) {

    static final String HASH_PATTERN = "[0-9a-f]{64}";

    static CodeFile of(String name, byte[] content, boolean isExecutable) {
        return new CodeFile(name, content.length, hash(content), isExecutable);
    }

    static String hash(byte[] content) {
        return HexFormat.of().formatHex(Sha256.of(content));
    }

    boolean matches(byte[] content) {
        return content.length == size && hash(content).equals(sha256);
    }
}
