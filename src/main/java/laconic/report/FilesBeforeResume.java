package laconic.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import laconic.report.directory.AtomicFile;
import laconic.report.directory.LoggedCsv;
import laconic.report.directory.ParticipationCsv;
import laconic.report.directory.RunDirectory;

/** Remembers the tables and warnings of a run that is continued. Only its first round shows whether its scripts are refused. */
final class FilesBeforeResume {

    private static final List<String> NAMES = List.of(
            "experiment.conf",
            "rounds.csv",
            IncidentRecord.FILE,
            ParticipationCsv.NAME,
            RunDirectory.PROGRESS,
            LoggedCsv.NAME,
            ScriptRecord.WARNINGS,
            ScriptRecord.NEW_WARNINGS);

    /** Null for a missing file. */
    private final Map<Path, byte[]> contents = new HashMap<>();

    FilesBeforeResume(Path directory) throws IOException {
        for (String name : NAMES) {
            contents.put(directory.resolve(name), read(directory.resolve(name)));
        }
    }

    private static byte[] read(Path file) throws IOException {
        return Files.exists(file) ? Files.readAllBytes(file) : null;
    }

    void restore() throws IOException {
        for (Map.Entry<Path, byte[]> file : contents.entrySet()) {
            if (file.getValue() == null) {
                Files.deleteIfExists(file.getKey());
            } else if (!Arrays.equals(file.getValue(), read(file.getKey()))) {
                AtomicFile.write(file.getKey(), out -> out.write(file.getValue()));
            }
        }
    }
}
