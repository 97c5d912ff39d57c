package laconic.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.stream.Stream;

/** Tries what stored state needs of a file system. A mounted bucket can write files, but may lack all of it. */
public final class FolderProbe {

    /** Begins the name of a probe's own folder, which other machines on a shared disk may see. */
    public static final String PREFIX = ".laconic-probe-";

    /** What a folder may have to allow. */
    public enum Need {
        RENAME_FILE("rename a file"),
        APPEND("append to a file after fsync"),
        LOCK("lock a file"),
        RENAME_FOLDER("rename a folder");

        private final String words;

        Need(String words) {
            this.words = words;
        }
    }

    private FolderProbe() {}

    /**
     * The first need that a folder lacks, as in "rename a file (the reason)". A missing folder is tried at its nearest parent.
     *
     * @throws IOException if no file can be written there
     */
    public static Optional<String> lack(Path folder, Need... needs) throws IOException {
        Path existing = Stream.iterate(folder.toAbsolutePath(), Path::getParent)
                .filter(Files::exists)
                .findFirst()
                .orElseThrow();
        Path probe = Files.createTempDirectory(existing, PREFIX);
        try {
            for (Need need : needs) {
                Path own = Files.createDirectory(probe.resolve(need.name()));
                Path file = Files.write(own.resolve("file"), new byte[1]);
                try {
                    attempt(need, file);
                } catch (IOException e) {
                    String reason = e instanceof FileSystemException named ? named.getReason() : e.getMessage();
                    return Optional.of(need.words + (reason == null ? "" : " (" + reason + ")"));
                }
            }
            return Optional.empty();
        } finally {
            discard(probe);
        }
    }

    private static void attempt(Need need, Path file) throws IOException {
        switch (need) {
            case RENAME_FILE ->
                Files.move(
                        file,
                        Files.createFile(file.resolveSibling("old")),
                        StandardCopyOption.ATOMIC_MOVE,
                        StandardCopyOption.REPLACE_EXISTING);
            case APPEND -> {
                try (FileChannel out = FileChannel.open(file, StandardOpenOption.WRITE)) {
                    for (int end = 1; end <= 2; end++) {
                        out.write(ByteBuffer.allocate(1), end);
                        out.force(false);
                    }
                }
            }
            case LOCK -> {
                try (FileChannel out = FileChannel.open(file, StandardOpenOption.WRITE)) {
                    if (out.tryLock() == null) {
                        throw new IOException("a new file is locked already");
                    }
                }
            }
            case RENAME_FOLDER -> {
                Path moved = file.getParent().resolveSibling("moved");
                Files.move(file.getParent(), moved, StandardCopyOption.ATOMIC_MOVE);
                if (!Files.exists(moved.resolve(file.getFileName()))) {
                    throw new IOException("its files stay behind");
                }
            }
        }
    }

    private static void discard(Path probe) {
        try {
            TemporaryFolder.remove(probe);
        } catch (IOException | UncheckedIOException e) {
            // A bucket may forbid that, too.
        }
    }
}
