package laconic.report;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import laconic.report.directory.RunDirectory;
import laconic.store.BoundedLog;

/** Records what the scripts on a cluster print, and the present state of their progress bars. */
final class OutputRecord {

    private final Path directory;

    OutputRecord(Path directory) throws IOException {
        this.directory = directory;
        deleteBars(); // of a leader that was killed
    }

    void append(int worker, String lines) throws IOException {
        Path file = directory.resolve(RunDirectory.scriptOutputOf(worker));
        Files.writeString(file, lines, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        new BoundedLog(file).shorten();
    }

    /** @param text empty if the bar is gone */
    void setBar(int worker, String text) throws IOException {
        Path file = directory.resolve(RunDirectory.barOf(worker));
        Path next = Files.writeString(directory.resolve(".script-next.bar"), text);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }

    void deleteBars() throws IOException {
        try (DirectoryStream<Path> bars = Files.newDirectoryStream(directory, ".script-*.bar")) {
            for (Path bar : bars) {
                Files.deleteIfExists(bar);
            }
        }
    }
}
