package laconic.job.code;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;

/** Names and replaces single files of a project. */
final class LocalFiles {

    /** Python's bytecode knows its source by size and whole seconds, and some file systems count in twos. */
    private static final long VISIBLY_LATER_MILLIS = 2000;

    private LocalFiles() {}

    static String name(Path folder, Path file) {
        return folder.relativize(file).toString().replace(File.separatorChar, '/');
    }

    static boolean isExecutable(Path file) throws IOException {
        PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
        return view != null && view.readAttributes().permissions().contains(PosixFilePermission.OWNER_EXECUTE);
    }

    /** Atomically moves a complete file into the place of another. */
    static void replace(Path file, Path complete, boolean isExecutable) throws IOException {
        if (isExecutable) {
            complete.toFile().setExecutable(true, false);
        }
        if (Files.exists(file)) {
            long later = Files.getLastModifiedTime(file).toMillis() + VISIBLY_LATER_MILLIS;
            if (Files.getLastModifiedTime(complete).toMillis() < later) {
                Files.setLastModifiedTime(complete, FileTime.fromMillis(later));
            }
        }
        Files.move(complete, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
