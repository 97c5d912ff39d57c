package laconic.job.status;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import laconic.report.metrics.LiveRun;
import laconic.report.terminal.ProgressLine;

/**
 * What a leader's term knows of its run at one moment.
 *
 * @param directory empty until the term has opened it
 * @param needed the number of machines with which the run begins or goes on
 * @param former the names of the machines that have trained before a restart
 * @param progress empty until the run has reported any
 */
public record TermView(
        long term,
        String address,
        Optional<Path> directory,
        int needed,
        List<String> former,
        LiveRun run,
        Optional<ProgressLine.Reading> progress,
        boolean isEnding) {}
