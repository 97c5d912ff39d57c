package laconic.job.code;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.util.UUID;

/** Reads and replaces single files of a project. */
final class LocalFiles {

    /** Python's bytecode knows its source by size and whole seconds, and some file systems count in twos. */
    private static final long VISIBLY_LATER_MILLIS = 2000;

    private LocalFiles() {}

    static String name(Path folder, Path file) {
        return folder.relativize(file).toString().replace(File.separatorChar, '/');
    }

    /** Reads at most one byte more than a file of a project may have. */
    static byte[] read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(Project.MAX_FILE_BYTES + 1);
        }
    }

    static boolean isExecutable(Path file) throws IOException {
        PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
        return view != null && view.readAttributes().permissions().contains(PosixFilePermission.OWNER_EXECUTE);
    }

    /** Atomic. The temporary file has a new name, so that it is no link and no other file of the project. */
    static void replace(Path file, byte[] content, boolean isExecutable) throws IOException {
        Path aside = file.resolveSibling(".laconic-" + UUID.randomUUID() + ".tmp");
        try {
            Files.write(aside, content, StandardOpenOption.CREATE_NEW, StandardOpenOption.DSYNC);
            if (isExecutable) {
                aside.toFile().setExecutable(true, false);
            }
            if (Files.exists(file)) {
                long later = Files.getLastModifiedTime(file).toMillis() + VISIBLY_LATER_MILLIS;
                if (Files.getLastModifiedTime(aside).toMillis() < later) {
                    Files.setLastModifiedTime(aside, FileTime.fromMillis(later));
                }
            }
            Files.move(aside, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(aside);
        }
    }
}
