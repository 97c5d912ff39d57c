package laconic.job.training;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Properties;
import laconic.experiment.BadInputException;
import laconic.store.CheckedFile;
import laconic.store.CheckpointException;

/** The file in {@code checkpoint/} that locates a run on a cluster for resuming: its session number and a member's host:port. */
public record ClusterRun(long session, String cluster) {

    public static Path file(RunFolder folder) {
        return folder.checkpoint().resolve("cluster");
    }

    public static boolean isIn(RunFolder folder) {
        return Files.exists(file(folder));
    }

    /** @throws BadInputException if the file is damaged */
    public static ClusterRun of(RunFolder folder) throws IOException {
        Path file = file(folder);
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(CheckedFile.text(file)));
        } catch (CheckpointException e) {
            throw new BadInputException(
                    file + " is damaged, so the run of " + folder.path()
                            + " is unknown; restore the file from a copy, or move that directory away",
                    e);
        }
        String run = properties.getProperty("run", "");
        String cluster = properties.getProperty("cluster", "");
        if (!run.matches("[0-9a-f]{16}") || cluster.isEmpty()) {
            throw new BadInputException(file + " does not name a run of 16 hexadecimal digits and a cluster");
        }
        return new ClusterRun(HexFormat.fromHexDigitsToLong(run), cluster);
    }

    public void writeTo(RunFolder folder) throws IOException {
        Files.createDirectories(folder.checkpoint());
        String text = "# The server of this cluster keeps the run; laconic resume goes on with it.\nrun = "
                + HexFormat.of().toHexDigits(session) + "\ncluster = " + cluster + "\n";
        CheckedFile.write(file(folder), text);
    }

    /** Deletes the file when there is nothing left to resume. */
    public static void delete(RunFolder folder) throws IOException {
        Files.deleteIfExists(file(folder));
        if (!folder.isOfJoin()) {
            Files.deleteIfExists(folder.checkpoint());
        }
    }
}
