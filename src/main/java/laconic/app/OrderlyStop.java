package laconic.app;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import laconic.node.Report;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers that a signal has stopped {@code laconic join}, and rewords the continued run's warning of lost nodes. The nodes themselves
 * cannot tell a stop from a power cut.
 */
final class OrderlyStop implements UnaryOperator<Report> {

    /** The record's name, in the run's {@code checkpoint} on the first machine, and beside the workers' checkpoints on the others. */
    static final String FILE = "stopped";

    /** The record of a run that has ended, and is trained longer. */
    static final String AT_END = "the checkpoint of the last step is written";

    private static final Logger LOG = LoggerFactory.getLogger("laconic.store");

    private static final Pattern WRITTEN = Pattern.compile("the checkpoint of (step \\d+|the last step) is written");

    /** Replaces {@link Report.Script#RUN_RETURNS}; null if the run was not stopped in order. */
    private final String wording;

    /** The nodes that have returned since the stop. Their next loss is a real one. */
    private final Set<String> returned = ConcurrentHashMap.newKeySet();

    /** Takes the record of the last stop out of the folder, so that it cannot explain a later crash. */
    OrderlyStop(Path folder) throws IOException {
        Path file = folder.resolve(FILE);
        wording = !Files.exists(file)
                ? null
                : WRITTEN.matcher(Files.readString(file)).find()
                        ? Report.Script.RUN_CONTINUES
                        : Report.Script.STOPPED_RUN_RETURNS;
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
        if (wording == null || !(report instanceof Report.Script it) || it.kind() != Report.Script.Kind.WARNING) {
            return report;
        }
        int at = it.text().indexOf(Report.Script.RUN_RETURNS);
        if (at < 0 || !returned.add(it.text().substring(0, at))) {
            return report;
        }
        String words = it.text().contains("checkpoint of round") ? wording : Report.Script.STOPPED_RUN_RETURNS;
        return new Report.Script(
                it.kind(), it.worker(), it.round(), it.code(), it.text().replace(Report.Script.RUN_RETURNS, words));
    }
}
