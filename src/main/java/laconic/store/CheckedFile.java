package laconic.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/**
 * A small file whose first line has the CRC-32C of the rest, as in {@code #laconic crc32c e3069283}. So a text stays readable.
 *
 * <p>The files of earlier releases lack that line. A file counts as one of these only if it differs from the line's words in several bytes.
 * So neither a cut nor a flipped bit makes a new file pass for an old one.
 */
public final class CheckedFile {

    private static final String WORDS = "#laconic crc32c ";
    private static final int LINE_BYTES = line(new byte[0]).length;

    private CheckedFile() {}

    private static byte[] line(byte[] content) {
        CRC32C crc = new CRC32C();
        crc.update(content);
        return (WORDS + HexFormat.of().toHexDigits((int) crc.getValue()) + "\n").getBytes(StandardCharsets.US_ASCII);
    }

    /** The bytes of a file with this content. */
    public static byte[] bytes(byte[] content) {
        return ByteBuffer.allocate(LINE_BYTES + content.length)
                .put(line(content))
                .put(content)
                .array();
    }

    public static void write(Path file, String text) throws IOException {
        write(file, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Replaces the file atomically; after a failure the earlier one stays. Only the owner may read the file. */
    public static void write(Path file, byte[] content) throws IOException {
        Path folder = file.toAbsolutePath().getParent();
        Path aside =
                Files.createTempFile(folder, file.getFileName().toString(), ".tmp"); // Machines may share a folder.
        try {
            Files.write(aside, bytes(content));
            try (FileChannel written = FileChannel.open(aside, StandardOpenOption.WRITE)) {
                written.force(true);
            }
            Files.move(aside, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(aside);
        }
        OwnedDirectory.forceNames(folder);
    }

    /** @throws CheckpointException if the file is damaged */
    public static byte[] read(Path file) throws IOException {
        byte[] all = Files.readAllBytes(file);
        if (isOfEarlierRelease(all)) {
            return all;
        }
        byte[] content = Arrays.copyOfRange(all, Math.min(LINE_BYTES, all.length), all.length);
        if (!Arrays.equals(all, bytes(content))) {
            throw new CheckpointException(file + " is damaged");
        }
        return content;
    }

    /** Whether a file begins as one of these, and not as a text of another kind. */
    public static boolean isChecked(Path file) throws IOException {
        return !isOfEarlierRelease(Files.readAllBytes(file));
    }

    /** After a power cut a file may have only zeros. */
    private static boolean isOfEarlierRelease(byte[] all) {
        int compared = Math.min(all.length, WORDS.length());
        return IntStream.range(0, compared)
                        .filter(i -> all[i] != 0 && all[i] != WORDS.charAt(i))
                        .count()
                > 1;
    }

    /** @throws CheckpointException if the file is damaged */
    public static String text(Path file) throws IOException {
        return new String(read(file), StandardCharsets.UTF_8);
    }

    /** For a file without which the run can go on. Empty if the file is missing, or damaged: it is then named. */
    public static Optional<String> textIfIntact(Path file) throws IOException {
        try {
            return Optional.of(text(file));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (CheckpointException e) {
            DamagedFiles.name(file);
            return Optional.empty();
        }
    }
}
