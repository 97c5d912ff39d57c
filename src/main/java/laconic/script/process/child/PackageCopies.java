package laconic.script.process.child;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import laconic.store.TemporaryFolder;
import org.slf4j.LoggerFactory;

/** Removes old copies of the {@link PythonPackage}. A JVM holds a shared lock in its own copy, so that copy stays however old it is. */
final class PackageCopies {

    static final String LOCK = "lock";

    /** So long after its last script's start a copy is old. An earlier release holds no lock, and may still be running. */
    static final Duration KEPT = Duration.ofDays(30);

    /** Closing any channel of a file would release this JVM's lock on that file. */
    private static final Map<Path, FileChannel> HELD = new HashMap<>();

    private PackageCopies() {}

    /** Keeps this copy until the JVM ends, and removes the old ones beside it. A failure only leaves old copies behind. */
    static synchronized void use(Path copy) {
        try {
            if (!HELD.containsKey(copy) || !Files.exists(copy.resolve(LOCK))) {
                HELD.put(copy, open(copy));
                HELD.get(copy).lock(0, Long.MAX_VALUE, true);
            }
            Files.setLastModifiedTime(copy, FileTime.from(Instant.now()));
            try (DirectoryStream<Path> others = Files.newDirectoryStream(copy.getParent(), Files::isDirectory)) {
                others.forEach(PackageCopies::removeIfOld);
            }
        } catch (IOException e) {
            LoggerFactory.getLogger(PackageCopies.class).debug("old copies of the package stay: {}", e.toString());
        }
    }

    private static FileChannel open(Path copy) throws IOException {
        return FileChannel.open(
                copy.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    /** The copy first loses its name, so that no JVM finds a part of it. */
    private static void removeIfOld(Path copy) {
        try {
            Instant used = Files.getLastModifiedTime(copy).toInstant();
            if (HELD.containsKey(copy) || used.isAfter(Instant.now().minus(KEPT))) {
                return;
            }
            Path aside = copy.resolveSibling("old-" + copy.getFileName());
            try (FileChannel lock = open(copy)) {
                if (lock.tryLock() == null) {
                    return;
                }
                Files.move(copy, aside);
            }
            TemporaryFolder.remove(aside);
        } catch (IOException | UncheckedIOException | OverlappingFileLockException e) {
            // Another JVM is removing the copy, or this one holds its lock.
        }
    }
}
