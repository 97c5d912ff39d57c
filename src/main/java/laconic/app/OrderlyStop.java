package laconic.app;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import laconic.node.Report;
import laconic.node.RunEvent;
import laconic.node.RunEvent.WentBack;
import laconic.node.StoredText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers that a signal has stopped {@code laconic join}, and corrects the continued run's warning of lost nodes. The nodes themselves
 * cannot tell a stop from a power cut.
 */
final class OrderlyStop implements UnaryOperator<Report> {

    /** The record's name, in the run's {@code checkpoint} on the first machine, and beside the workers' checkpoints on the others. */
    static final String FILE = "stopped";

    /** The record of a run that has ended, and is trained longer. */
    static final String AT_END = "ended";

    private static final Logger LOG = LoggerFactory.getLogger("laconic.store");

    /** Null for a run that had ended. */
    private final WentBack.After after;

    /** The nodes that have returned since the stop. Their next loss is a real one. */
    private final Set<Integer> returned = ConcurrentHashMap.newKeySet();

    /** Takes the record of the last stop out of the folder, so that it cannot explain a later crash. */
    OrderlyStop(Path folder) throws IOException {
        Path file = folder.resolve(FILE);
        String said = Files.exists(file) ? Files.readString(file) : null;
        after = said == null ? WentBack.After.LOSS : said.equals(AT_END) ? null : StoredText.stop(said);
        Files.deleteIfExists(file);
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

    @Override
    public Report apply(Report report) {
        if (report instanceof Report.Script it && it.event() instanceof WentBack back && returned.add(back.who())) {
            boolean lacksCheckpoint = back.round() < 0 && after != WentBack.After.LOSS;
            RunEvent event = after == null && !lacksCheckpoint
                    ? new RunEvent.Remark("The run had ended, and is trained longer.")
                    : new WentBack(back.who(), back.round(), lacksCheckpoint ? WentBack.After.HASTY_STOP : after);
            return new Report.Script(it.worker(), it.round(), event);
        }
        return report;
    }
}
