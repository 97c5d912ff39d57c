package laconic.report;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;

/** Appends to a run's {@code log.txt}. */
final class TextLog {

    private final Writer log;

    TextLog(Path directory) throws IOException {
        log = Files.newBufferedWriter(
                directory.resolve("log.txt"), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    void add(String line) throws IOException {
        log.write(line + System.lineSeparator());
        log.flush(); // The process may be killed.
    }

    /** Formats a time of the run's own clock. */
    static String at(long nanos) {
        return String.format(Locale.ROOT, "%.3f s, ", nanos / 1e9);
    }

    void close() throws IOException {
        log.close();
    }
}
