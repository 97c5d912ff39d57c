package laconic.command.rehearsal;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The terminal of a rehearsal: the first machine's lines without those that mean nothing here, and the other machines' errors. */
final class Screen {

    private static final Pattern TOKEN = Pattern.compile(".*?\\b(lac\\d+_[\\w-]+).*");
    private static final Pattern PAGE = Pattern.compile("this machine.* page is at (\\S+)");

    /** The first machine tells of the run's end itself. */
    private static final Pattern ERROR = Pattern.compile("(error|laconic): (?!the run has ended).*");

    /** The beginnings of the lines on other computers, on the temporary state, and on what the command has said already. */
    private static final Pattern NOISE = Pattern.compile(String.join(
            "|",
            "On each other machine, run:",
            "a new run begins",
            "this machine's log is ",
            "this machine runs workers? ",
            "the run would wait if this machine were gone",
            "starting the script and waiting for its first answer",
            "waiting for \\d+ members, ",
            "the run has begun on \\d+ machines?",
            "the last checkpoint stays for "));

    /** The beginnings of the lines on the fault that {@code --link} stands for. */
    private static final Pattern OF_LINK = Pattern.compile(
            " +(the experiment injects faults|(An injected fault begins: |injected )?a limited bandwidth of )");

    /** A script's child may hold a pipe open after its machine has ended. */
    private static final long LAST_LINES_MILLIS = 2000;

    private static final Duration SILENCE = Duration.ofSeconds(45);

    private final PrintWriter out;
    private final PrintWriter err;
    private final boolean showsFaults;
    private final List<Thread> readers = new ArrayList<>();
    private volatile String token;
    private boolean hasEnded;
    private long printedNanos = System.nanoTime();

    /** @param showsFaults false if the user has asked for no fault but the links' limit */
    Screen(PrintWriter out, PrintWriter err, boolean showsFaults) {
        this.showsFaults = showsFaults;
        this.out = out;
        this.err = err;
    }

    /** Empty until the first machine has printed it. */
    Optional<String> token() {
        return Optional.ofNullable(token);
    }

    void followFirst(Process machine) {
        follow(machine.inputReader(StandardCharsets.UTF_8), line -> onLineOfFirst(out, line));
        follow(machine.errorReader(StandardCharsets.UTF_8), line -> onLineOfFirst(err, line));
    }

    void followOther(String name, Process machine) {
        follow(machine.inputReader(StandardCharsets.UTF_8), line -> onLineOfOther(name, line));
    }

    void onLineOfFirst(PrintWriter stream, String line) {
        Matcher invitation = TOKEN.matcher(line);
        Matcher page = PAGE.matcher(line);
        if (token == null && invitation.matches()) {
            token = invitation.group(1);
        } else if (page.matches()) {
            say("The live page is at " + page.group(1));
        } else if (!isNoise(line)) {
            print(stream, line);
        }
    }

    private boolean isNoise(String line) {
        return NOISE.matcher(line).lookingAt()
                || !showsFaults && OF_LINK.matcher(line).lookingAt();
    }

    void onLineOfOther(String name, String line) {
        if (ERROR.matcher(line).matches()) {
            print(err, "machine " + name + ": " + line);
        }
    }

    private void follow(BufferedReader printed, Consumer<String> onLine) {
        Thread reader = new Thread(() -> read(printed, onLine), "laconic-screen");
        reader.setDaemon(true);
        reader.start();
        readers.add(reader);
    }

    private static void read(BufferedReader printed, Consumer<String> onLine) {
        try (printed) {
            for (String line = printed.readLine(); line != null; line = printed.readLine()) {
                onLine.accept(line);
            }
        } catch (IOException e) {
            // The machine has ended.
        }
    }

    void awaitLastLines() throws InterruptedException {
        for (Thread reader : readers) {
            reader.join(LAST_LINES_MILLIS);
        }
    }

    void say(String line) {
        print(out, line);
    }

    void warn(String sentence) {
        print(err, "warning: " + sentence);
    }

    /** Prints a sign of life if nothing has been printed for a while. */
    synchronized void breakSilence(long now) {
        if (now - printedNanos > SILENCE.toNanos()) {
            long load = Math.round(ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
            int cores = Runtime.getRuntime().availableProcessors();
            print(err, "still working; this computer has a load of " + load + " on " + cores + " cores");
        }
    }

    /** Prints a last line. */
    synchronized void end(String line) {
        print(err, line);
        hasEnded = true;
    }

    private synchronized void print(PrintWriter stream, String line) {
        if (!hasEnded) {
            stream.println(line);
            stream.flush();
            printedNanos = System.nanoTime();
        }
    }
}
