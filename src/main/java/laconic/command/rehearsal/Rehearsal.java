package laconic.command.rehearsal;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import laconic.job.setup.JoinTraining;
import laconic.job.training.RunFolder;
import laconic.job.training.Training;
import laconic.network.connection.Access;
import laconic.process.ExitCodes;
import laconic.report.directory.RunDirectory;
import laconic.store.TemporaryFolder;

/**
 * The processes and the temporary files of one {@code laconic try}. Each machine is a {@code laconic join} on the loopback. Closing, also
 * by a signal, kills what still runs: the machines' state is temporary, so a checkpoint would be of no use.
 */
final class Rehearsal implements AutoCloseable {

    /** Is called several times a second while the run goes on. */
    @FunctionalInterface
    interface Watcher {
        void look() throws IOException;
    }

    /** Starts a process. */
    @FunctionalInterface
    interface Start {
        Process start() throws IOException;
    }

    private static final Duration LOOK_INTERVAL = Duration.ofMillis(100);

    /** How far apart the machines may end. One that has missed the end would wait for minutes. */
    private static final Duration GRACE = Duration.ofSeconds(10);

    /** Addresses in these variables are meant for one machine. */
    private static final List<String> ADDRESSES = List.of(
            "LACONIC_HOST",
            "LACONIC_PORT",
            "LACONIC_BULK_PORT",
            "LACONIC_HTTP_PORT",
            "LACONIC_METRICS_HOST",
            "LACONIC_METRICS_PORT");

    private final Screen screen;
    private final boolean opensPorts;
    private final Path temporary = Files.createTempDirectory(TemporaryFolder.onDisk(), "try-");
    private final Thread hook = new Thread(this::onSignal, "laconic-signal");
    private final List<Process> processes = new ArrayList<>();

    /** The machines that have joined by token, and have neither failed nor been killed. */
    private final Map<String, Process> others = new LinkedHashMap<>();

    private JoinTraining training;
    private RunFolder folder;
    private boolean isClosed;
    private volatile boolean isSignalled;

    /** @param opensPorts whether every machine has a port, and not only the first */
    Rehearsal(Screen screen, boolean opensPorts) throws IOException {
        this.opensPorts = opensPorts;
        this.screen = screen;
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** The machines are A, B, C and so on. */
    static String name(int machine) {
        return Character.toString('A' + machine);
    }

    Screen screen() {
        return screen;
    }

    Path temporary() {
        return temporary;
    }

    /** Returns the run's exit code, when all machines have ended. */
    int run(JoinTraining asked, RunFolder directory, Watcher watcher) throws IOException, InterruptedException {
        synchronized (this) {
            training = asked;
            folder = directory;
        }
        List<String> place = List.of("--invite=127.0.0.1:" + freePort());
        Process first = start(machine(name(0), place)::start);
        screen.followFirst(first);
        while (screen.token().isEmpty()) {
            if (endsWithin(first, LOOK_INTERVAL)) {
                return finish(first.exitValue());
            }
        }
        for (int machine = 1; machine < asked.members().max(); machine++) {
            join(name(machine));
        }
        while (!endsWithin(first, LOOK_INTERVAL)) {
            Map<String, Integer> failed = takeFailed();
            // If the whole run has failed, the first machine ends, too, and says why.
            if (!failed.isEmpty() && !endsWithin(first, GRACE)) {
                failed.forEach((name, code) -> screen.warn("machine " + name + " has ended with exit code " + code));
                // A run that has begun goes on without a machine. Any other would wait for minutes.
                if (!Files.exists(directory.file(RunDirectory.PROGRESS))) {
                    killAll();
                    return finish(Collections.max(failed.values()));
                }
            }
            watcher.look();
        }
        return finish(first.exitValue());
    }

    /** Starts a machine with the token, for the first time or again. */
    void join(String name) throws IOException {
        List<String> place = opensPorts ? List.of("--listen=" + freePort()) : List.of();
        ProcessBuilder builder = machine(name, place).redirectErrorStream(true);
        builder.environment().put("LACONIC_TOKEN", screen.token().orElseThrow());
        Process process = start(builder::start);
        others.put(name, process);
        screen.followOther(name, process);
    }

    /** Sends SIGKILL to a machine and its scripts. */
    void kill(String name) {
        Process process = others.remove(name);
        if (process != null) {
            kill(process);
        }
    }

    /** Starts a process that ends with this rehearsal at the latest. */
    synchronized Process start(Start start) throws IOException {
        if (isClosed) {
            throw new IOException("the rehearsal is stopped");
        }
        Process process = start.start();
        processes.add(process);
        return process;
    }

    private ProcessBuilder machine(String name, List<String> place) {
        int machines = training.members().max();
        List<String> words = new ArrayList<>(place);
        // With the run directory in sight, the other machines write no copies of the model.
        words.addAll(List.of("--name=" + name, "--members=" + machines, "--out=" + folder.path()));
        training.experiment().overrides().forEach(each -> words.add("--set=" + each));
        words.addAll(List.of("--", training.experiment().typed()));
        words.addAll(training.arguments());

        ProcessBuilder builder = ChildJoin.builder(List.of("-D" + Access.LOOPBACK_ONLY + "=true"), words);
        Map<String, String> variables = builder.environment();
        variables.keySet().removeAll(ADDRESSES);
        variables.put("LACONIC_STATE", temporary.resolve(name).toString());
        int threads = Math.max(1, Runtime.getRuntime().availableProcessors() / machines);
        variables.putIfAbsent("OMP_NUM_THREADS", Integer.toString(threads));
        return builder;
    }

    private static int freePort() throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return free.getLocalPort();
        }
    }

    /** The screen shows signs of life meanwhile. */
    boolean endsWithin(Process process, Duration time) throws InterruptedException {
        long end = System.nanoTime() + time.toNanos();
        while (System.nanoTime() - end < 0 && !process.waitFor(LOOK_INTERVAL)) {
            screen.breakSilence(System.nanoTime());
        }
        return !process.isAlive();
    }

    /** The exit codes of the other machines that have failed since the last call. */
    private Map<String, Integer> takeFailed() {
        Map<String, Integer> failed = new LinkedHashMap<>();
        others.forEach((name, process) -> {
            if (!process.isAlive() && process.exitValue() != ExitCodes.DONE) {
                failed.put(name, process.exitValue());
            }
        });
        others.keySet().removeAll(failed.keySet());
        return failed;
    }

    private int finish(int exitCode) throws InterruptedException {
        long end = System.nanoTime() + GRACE.toNanos();
        for (Process each : others.values()) {
            endsWithin(each, Duration.ofNanos(end - System.nanoTime()));
        }
        killAll();
        screen.awaitLastLines();
        return exitCode;
    }

    private synchronized void killAll() {
        processes.forEach(Rehearsal::kill);
    }

    private static void kill(Process process) {
        List<ProcessHandle> descendants = process.descendants().toList();
        process.toHandle().destroyForcibly(); // The process's own method would drop its unread output.
        descendants.forEach(ProcessHandle::destroyForcibly);
        process.onExit().join();
    }

    private void onSignal() {
        isSignalled = true;
        screen.end("laconic: interrupted");
        cleanUp();
    }

    @Override
    public void close() {
        cleanUp();
        if (isSignalled) { // This call never returns, so nobody reports a killed process as an error.
            Runtime.getRuntime().exit(ExitCodes.UNFINISHED);
        }
        Training.removed(hook);
    }

    private synchronized void cleanUp() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        killAll();
        try {
            if (folder != null) {
                keepLogs();
                TemporaryFolder.remove(folder.checkpoint()); // Otherwise a later join would try to continue this run.
                if (!Files.exists(folder.file(RunDirectory.EXPERIMENT))) {
                    folder.abandon();
                }
            }
            TemporaryFolder.remove(temporary);
            TemporaryFolder.removeLeftovers();
        } catch (IOException e) {
            screen.warn("the temporary files in " + temporary + " could not be removed: " + e);
        }
    }

    /** Puts each machine's logs together into one file of the run directory. */
    private void keepLogs() throws IOException {
        for (int machine = 0; machine < training.members().max(); machine++) {
            Path logs = temporary.resolve(name(machine)).resolve("logs");
            if (Files.isDirectory(logs) && Files.isDirectory(folder.path())) {
                try (Stream<Path> files = Files.list(logs);
                        OutputStream kept = Files.newOutputStream(folder.file("machine-" + name(machine) + ".log"))) {
                    for (Path each : files.sorted().toList()) {
                        Files.copy(each, kept);
                    }
                }
            }
        }
    }
}
