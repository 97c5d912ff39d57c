package laconic.actor.member;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import laconic.node.Report;
import laconic.node.event.Logged;
import laconic.node.event.RunEvent;
import laconic.script.process.OutputQuota;

/**
 * Decides which of a run's bulky reports its server stores, so that the store of a long run stays short. A client that follows the run gets
 * the others too.
 */
final class ReportQuota {

    /** Who writes the run directory at present. */
    enum Audience {
        NOBODY,
        /** A client that may leave, and come back for the reports that it has missed. */
        REMOTE,
        /** The server's own process. The stored numbers then only fill the live page after a restart. */
        LOCAL
    }

    private enum Kind {
        ROUNDS,
        NUMBERS,
        OUTPUT
    }

    /** Of rounds and numbers a sample is enough: so many bytes, and a few more for each second of the run. */
    private static final long SAMPLE_BYTES = 2 << 20;

    private static final long SAMPLE_BYTES_A_SECOND = 10;
    private static final long OUTPUT_BYTES_A_WORKER = 16 << 20;

    private final Map<Kind, Long> stored = new EnumMap<>(Kind.class);

    /** By worker, the last lines that are neither stored nor sent. */
    private final Map<Integer, OutputQuota> lastLines = new TreeMap<>();

    private long lastRound;

    /** Counts a report that this server or an earlier one has stored. */
    void onStored(Report report, int bytes) {
        if (report instanceof Report.RoundClosed) {
            stored.merge(Kind.ROUNDS, (long) bytes, Long::sum);
        } else if (report instanceof Report.Script script && script.event() instanceof Logged.Lines) {
            stored.merge(Kind.NUMBERS, (long) bytes, Long::sum);
        } else if (report instanceof Report.Script script && script.event() instanceof RunEvent.Output) {
            stored.merge(Kind.OUTPUT, (long) bytes, Long::sum);
        }
    }

    /**
     * @param isPlainRound whether the report is of a round in which all workers counted, and none came or went
     * @param seconds the run's time
     */
    boolean stores(Report report, boolean isPlainRound, Audience audience, int workers, long seconds) {
        long sample = SAMPLE_BYTES + SAMPLE_BYTES_A_SECOND * seconds;
        if (!(report instanceof Report.Script script)) {
            return !isPlainRound || stored.getOrDefault(Kind.ROUNDS, 0L) < sample;
        }
        return switch (script.event()) {
            case RunEvent.Bar _ -> false;
            case Logged.Lines _ -> audience != Audience.LOCAL || stored.getOrDefault(Kind.NUMBERS, 0L) < sample;
            case RunEvent.Output _ ->
                audience != Audience.LOCAL && stored.getOrDefault(Kind.OUTPUT, 0L) < OUTPUT_BYTES_A_WORKER * workers;
            default -> true;
        };
    }

    /** Keeps the last lines of an output that is not stored, while nobody follows the run. */
    void holdBack(Report report) {
        if (report instanceof Report.Script script && script.event() instanceof RunEvent.Output lines) {
            lastRound = Math.max(lastRound, script.round());
            lastLines
                    .computeIfAbsent(script.worker(), worker -> OutputQuota.forLastLines())
                    .pass(lines.text(), 0, false);
        }
    }

    List<Report> takeLastLines() {
        List<Report> all = new ArrayList<>();
        lastLines.forEach((worker, lines) ->
                all.add(new Report.Script(worker, lastRound, new RunEvent.Output(lines.pass("", 0, true)))));
        lastLines.clear();
        return all;
    }
}
