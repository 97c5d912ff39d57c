package laconic.store;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/** Judges the disk of a folder as the place of a large file that is read all the time. */
public final class Disks {

    private static final String MEMORY = "tmpfs";

    private static final Set<String> LOCAL =
            Set.of(MEMORY, "ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "bcachefs", "overlay", "apfs", "hfs");

    private Disks() {}

    /** False for a network's disk. That may be slow or hang, and another host may replace a file that is open here. */
    public static boolean isLocal(Path folder) throws IOException {
        FileStore disk = Files.getFileStore(folder);
        return LOCAL.contains(disk.type()) || disk.equals(Files.getFileStore(TemporaryFolder.onDisk()));
    }

    /** The folder, or the temporary folder if that is better for a file of this size. */
    public static Path orTemporary(Path folder, long bytes) throws IOException {
        Path temporary = TemporaryFolder.onDisk();
        return rank(temporary, bytes) > rank(folder, bytes) ? temporary : folder;
    }

    /** Room counts most. Then a local disk is better than a network's, and than the memory. */
    private static int rank(Path folder, long bytes) throws IOException {
        FileStore disk = Files.getFileStore(folder);
        return (disk.getUsableSpace() >= bytes ? 2 : 0) + (isLocal(folder) && !MEMORY.equals(disk.type()) ? 1 : 0);
    }
}
