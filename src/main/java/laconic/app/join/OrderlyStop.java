package laconic.app.join;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import laconic.cluster.host.PlannedReturn;
import laconic.node.RunEvent.WentBack;
import laconic.node.StoredText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Remembers that a signal has stopped {@code laconic join}, for the {@link PlannedReturn} of the continued run. */
final class OrderlyStop {

    /** The record's name, in the run's {@code checkpoint} on the first machine, and beside the workers' checkpoints on the others. */
    static final String FILE = "stopped";

    /** The record of a run that has ended, and is trained longer. */
    static final String AT_END = "ended";

    private static final Logger LOG = LoggerFactory.getLogger("laconic.store");

    private OrderlyStop() {}

    /** Takes the record of the last stop out of the folder, so that it cannot explain a later crash. */
    static PlannedReturn take(Path folder) throws IOException {
        String said = read(folder);
        Files.deleteIfExists(folder.resolve(FILE));
        return new PlannedReturn(
                said == null ? WentBack.After.LOSS : said.equals(AT_END) ? null : StoredText.stop(said));
    }

    /** @param said the first machine's words on the stop; null forgets the last stop */
    static void record(Path folder, String said) {
        try {
            if (said == null) {
                Files.deleteIfExists(folder.resolve(FILE));
            } else {
                Files.writeString(folder.resolve(FILE), said);
            }
        } catch (IOException e) {
            LOG.info("{} cannot be written: {}", folder.resolve(FILE), e.toString());
        }
    }

    /** What {@link #record} has written; null for nothing. */
    static String read(Path folder) throws IOException {
        Path file = folder.resolve(FILE);
        return Files.exists(file) ? Files.readString(file) : null;
    }
}
