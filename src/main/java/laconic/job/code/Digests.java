package laconic.job.code;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Optional;
import java.util.TreeMap;
import laconic.compress.coding.Sha256;
import laconic.store.CheckedFile;

/** Computes the SHA-256 of files. Remembers that of a large file until the file changes, so that a later command need not read it. */
public final class Digests {

    private static final int LARGE = 4_000_000;

    private final Optional<Path> folder;
    private final Meter meter;
    private final byte[] buffer = new byte[1 << 16];

    /** @param state this machine's state folder; empty for none */
    public Digests(Optional<Path> state, Meter meter) {
        folder = state.map(each -> each.resolve("digests"));
        this.meter = meter;
    }

    Meter meter() {
        return meter;
    }

    /** Differs after any write to the file, also if a program has set its time back. */
    static String stamp(Path file) throws IOException {
        return new TreeMap<>(Files.readAttributes(file, "unix:ino,size,lastModifiedTime,ctime")).toString();
    }

    String of(Path file) throws IOException {
        String stamp = stamp(file);
        Optional<String> known = note(file)
                .flatMap(Digests::read)
                .filter(text -> text.startsWith(stamp))
                .map(text -> text.substring(stamp.length()));
        if (known.isPresent()) {
            meter.add(Files.size(file));
            return known.get();
        }
        String digest = compute(file);
        remember(file, stamp, digest);
        return digest;
    }

    /** Reads the whole file. */
    String compute(Path file) throws IOException {
        MessageDigest digest = Sha256.digest();
        try (InputStream in = Files.newInputStream(file)) {
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                digest.update(buffer, 0, count);
                meter.add(count);
            }
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    void remember(Path file, String stamp, String digest) throws IOException {
        Optional<Path> note = note(file);
        try {
            if (note.isPresent()) {
                Files.createDirectories(note.get().getParent());
                CheckedFile.write(note.get(), stamp + digest);
            }
        } catch (IOException _) {
            // The next command reads the file again.
        }
    }

    private Optional<Path> note(Path file) throws IOException {
        return Files.size(file) < LARGE
                ? Optional.empty()
                : folder.map(
                        each -> each.resolve(CodeFile.hash(file.toAbsolutePath().toString())));
    }

    private static Optional<String> read(Path note) {
        try {
            return CheckedFile.textIfIntact(note);
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
