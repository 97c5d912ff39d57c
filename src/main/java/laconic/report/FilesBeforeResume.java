package laconic.report;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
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
            RunDirectory.EXPERIMENT,
            "rounds.csv",
            IncidentRecord.FILE,
            ParticipationCsv.NAME,
            RunDirectory.PROGRESS,
            LoggedCsv.NAME,
            ScriptRecord.WARNINGS,
            ScriptRecord.NEW_WARNINGS);

    /** These files are only appended to, replaced or deleted. So an open file keeps its bytes up to its length. */
    private record Held(FileChannel bytes, long length, Object fileKey) {}

    /** Null for a missing file. */
    private final Map<Path, Held> files = new HashMap<>();

    FilesBeforeResume(Path directory) throws IOException {
        for (String name : NAMES) {
            Path file = directory.resolve(name);
            files.put(file, Files.exists(file) ? new Held(FileChannel.open(file), Files.size(file), key(file)) : null);
        }
    }

    private static Object key(Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    }

    void restore() throws IOException {
        for (Map.Entry<Path, Held> each : files.entrySet()) {
            Path file = each.getKey();
            Held held = each.getValue();
            if (held == null) {
                Files.deleteIfExists(file);
            } else if (!Files.exists(file)
                    || Files.size(file) != held.length
                    || !key(file).equals(held.fileKey)) {
                AtomicFile.write(file, out -> copy(held, Channels.newChannel(out)));
            }
        }
        release();
    }

    private static void copy(Held held, WritableByteChannel out) throws IOException {
        for (long at = 0; at < Math.min(held.length, held.bytes.size()); ) {
            at += held.bytes.transferTo(at, held.length - at, out);
        }
    }

    void release() throws IOException {
        for (Held held : files.values()) {
            if (held != null) {
                held.bytes.close();
            }
        }
    }
}
