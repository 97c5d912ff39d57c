package laconic.report.terminal;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import laconic.process.Work;
import laconic.report.Units;

/**
 * Shows the {@link Work} that this machine waits for, once it has lasted five seconds. On a terminal its line takes the place of the run's
 * progress line. Elsewhere lines are printed as often as a {@link ProgressLine} would.
 */
public final class WorkLine {

    /** A command's display, until it is closed. */
    public interface Display extends AutoCloseable {
        @Override
        void close();
    }

    /** A process has one terminal. */
    private static volatile boolean isOnScreen;

    private final PrintWriter out;
    private final boolean isTerminal;

    /** When the last plain line was printed; null unless work is being shown. */
    private Long printedNanos;

    WorkLine(PrintWriter out, boolean isTerminal) {
        this.out = out;
        this.isTerminal = isTerminal;
    }

    /** Shows this process's work from now on. */
    public static Display start(PrintWriter out) {
        WorkLine line = new WorkLine(out, ProgressLine.onTerminal());
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().name("laconic-work").daemon().factory());
        timer.scheduleWithFixedDelay(line::refresh, 1, 1, TimeUnit.SECONDS);
        Work.onLongEnd(line::refresh);
        return () -> {
            Work.onLongEnd(() -> {});
            timer.close();
            line.show(List.of(), 0);
        };
    }

    /** Whether the terminal's last line is this one. */
    static boolean isOnScreen() {
        return isOnScreen;
    }

    /** Begins a line that is printed while work may be open. It removes this line from a terminal. */
    public static String eraser() {
        return isOnScreen ? ProgressLine.CLEAR : "";
    }

    /** This process's line; empty if it waits for no long work. */
    public static Optional<String> current() {
        return text(Work.awaited());
    }

    private synchronized void refresh() {
        show(Work.awaited(), System.nanoTime());
    }

    /** @param awaited as {@link Work#awaited} */
    synchronized void show(List<Work.Reading> awaited, long nanos) {
        Optional<String> text = text(awaited);
        if (isTerminal && (isOnScreen || text.isPresent())) {
            isOnScreen = text.isPresent();
            out.print(ProgressLine.CLEAR + text.orElse(""));
        } else if (text.isEmpty()) {
            printedNanos = null;
        } else if (printedNanos == null
                || nanos - printedNanos
                        >= ProgressLine.plainInterval(waited(awaited).toNanos())) {
            printedNanos = nanos;
            out.println(text.get());
        }
        out.flush();
    }

    private static Duration waited(List<Work.Reading> awaited) {
        return awaited.stream()
                .filter(each -> each.kind() != Work.Kind.ASIDE)
                .map(Work.Reading::age)
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }

    /** A long phase consists of several works. The line has the one that says most, and among equals the newest. */
    private static Optional<String> text(List<Work.Reading> awaited) {
        return awaited.stream()
                .max(Comparator.comparing((Work.Reading each) -> each.total() > 0 || each.done() > 0)
                        .thenComparing(each -> each.kind() != Work.Kind.ASIDE)
                        .thenComparing(Work.Reading::age, Comparator.reverseOrder()))
                .filter(_ -> waited(awaited).compareTo(Work.LONG) >= 0)
                .map(WorkLine::text);
    }

    private static String text(Work.Reading work) {
        double seconds = work.age().toMillis() / 1e3;
        long done = Math.min(work.done(), work.total());
        String time = done > 0 && done < work.total()
                ? "about " + time(seconds * (work.total() - done) / done) + " left"
                : time(seconds) + " so far";
        return work.name() + ": " + amount(work).map(each -> each + ", ").orElse("") + time;
    }

    private static Optional<String> amount(Work.Reading work) {
        long total = work.total();
        long done = total > 0 ? Math.min(work.done(), total) : work.done();
        if (work.kind() == Work.Kind.PARTS) {
            return total == 0 ? Optional.empty() : Optional.of(100 * done / total + "%");
        }
        boolean isLarge = Math.max(done, total) >= 1e9;
        double unit = isLarge ? 1e9 : 1e6;
        String numbers = String.format(Locale.ROOT, total > 0 ? "%.1f of %.1f" : "%.1f", done / unit, total / unit);
        return Optional.of(numbers + (isLarge ? " GB" : " MB")).filter(_ -> done > 0 || total > 0);
    }

    private static String time(double seconds) {
        return seconds < 10 ? Math.max(1, Math.round(seconds)) + " s" : Units.seconds(seconds);
    }
}
