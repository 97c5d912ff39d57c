package laconic.job.code;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import laconic.compress.coding.Sha256;

/**
 * One file of a {@link Project}.
 *
 * @param name relative to the project's folder, with slashes
 * @param sha256 of the content, in lower-case hex
 * @param reason why it travels
 */
public record CodeFile(String name, long size, String sha256, boolean isExecutable, Reason reason) {

    static final String HASH_PATTERN = "[0-9a-f]{64}";

    static String hash(String text) {
        return HexFormat.of().formatHex(Sha256.of(text.getBytes(StandardCharsets.UTF_8)));
    }
}
