package laconic.job.leader;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import laconic.job.status.Attendee;
import laconic.report.Seldom;
import laconic.report.TextLog;
import laconic.report.directory.AtomicFile;
import laconic.report.directory.RunDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes what only the leader knows into the run's log: who comes and goes, what the owner orders, and what is saved. It has a thread of
 * its own, so a disk that hangs holds up no caller.
 */
final class Story {

    private static final Logger LOG = LoggerFactory.getLogger("laconic.store");

    private record Line(ZonedDateTime time, String sentence) {}

    private final ServerAccess access;
    private final Attendance attendance;
    private final Clock clock = Clock.systemDefaultZone();
    private final Seldom checkpoints = new Seldom(clock);
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("laconic-story").daemon().factory());

    private volatile boolean isEnding;

    // Only the thread uses the following.
    private final Queue<Line> unwritten = new ArrayDeque<>();
    private final Set<String> present = new HashSet<>();

    /** Null until the run directory has the log of the earlier leaders. */
    private TextLog log;

    private String storedNames = "";
    private String leader = "the leader";

    Story(ServerAccess access, Attendance attendance) {
        this.access = access;
        this.attendance = attendance;
    }

    /** Reads from the disk, and so may block. Returns this machine's name in the run. */
    String begin(Path directory, String machine, String opening) throws IOException {
        Path file = directory.resolve(RunDirectory.MACHINE_NAMES);
        String stored = Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
        access.names().restore(stored);
        String own = attendance.here().stream().findFirst().map(Attendee::name).orElse(machine);
        run(() -> {
            log = new TextLog(directory, clock);
            storedNames = stored;
            leader = own;
            present.add(own);
            write(line(opening));
            thread.scheduleWithFixedDelay(this::look, 0, 1, TimeUnit.SECONDS);
        });
        return own;
    }

    /** In the log, "this machine" gives way to the leader's name. A machine that has just come is told of first. */
    void add(String sentence) {
        Line line = line(sentence);
        run(() -> {
            if (log != null) {
                look();
            }
            write(line);
        });
    }

    synchronized void onCheckpoint(long round) {
        if (checkpoints.isDue()) {
            add("the checkpoint of round " + round + " is written");
        }
    }

    /** From now on a machine that goes is no news. */
    void expectEnd() {
        isEnding = true;
    }

    /** Completes when all lines are written, or after a second. */
    CompletableFuture<Void> close() {
        CompletableFuture<Void> written = new CompletableFuture<>();
        run(() -> written.complete(null));
        thread.shutdown();
        return written.completeOnTimeout(null, 1, TimeUnit.SECONDS);
    }

    private Line line(String sentence) {
        return new Line(ZonedDateTime.now(clock), sentence);
    }

    private void run(Runnable task) {
        try {
            thread.execute(task);
        } catch (RejectedExecutionException _) {
            // The term is over.
        }
    }

    private void look() {
        if (isEnding) {
            return;
        }
        List<Attendee> here = attendance.here();
        for (Attendee each : here) {
            if (present.add(each.name())) {
                write(line(each.name() + " has joined from " + each.address()));
            }
        }
        for (String name : List.copyOf(present)) {
            if (!name.equals(leader)
                    && here.stream().noneMatch(each -> each.name().equals(name))) {
                present.remove(name);
                if (!access.removed().contains(name)) {
                    write(line(name + " is no longer connected"));
                }
            }
        }
        storeNames();
    }

    private void storeNames() {
        String names = access.names().text();
        try {
            if (!names.equals(storedNames)) {
                storedNames = names;
                AtomicFile.write(log.directory().resolve(RunDirectory.MACHINE_NAMES), names);
            }
        } catch (IOException e) {
            LOG.info("the machines' names cannot be stored: {}", e.toString());
        }
    }

    private void write(Line line) {
        unwritten.add(line);
        while (log != null && !unwritten.isEmpty()) {
            Line next = unwritten.remove();
            try {
                log.add(next.time, next.sentence.replaceAll("this machine\\b", Matcher.quoteReplacement(leader)));
            } catch (IOException e) {
                LOG.info("the run's log lacks \"{}\": {}", next.sentence, e.toString());
            }
        }
    }
}
