package laconic.script.process.child;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import laconic.process.Modules;
import laconic.process.Script;
import laconic.process.Timeouts;
import laconic.script.channel.MissingFile;
import laconic.script.channel.ProcessGoneException;
import laconic.script.channel.ProcessSource;
import laconic.script.channel.SocketPath;
import laconic.script.channel.Watchdog;
import laconic.store.BoundedLog;
import laconic.store.TemporaryFolder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a user's script as a child process, one at a time, and monitors its activity, output and exit. */
public final class ChildProcesses implements ProcessSource {

    private static final int LINES = 10;
    private static final String TRACEBACK = "Traceback (most recent call last):";
    private static final int LINES_BYTES = 1 << 13;
    private static final long EXIT_GRACE_SECONDS =
            Timeouts.current().scriptExit().toSeconds();
    /** Limits in polls of {@link #EXIT_GRACE_SECONDS} each: by default an hour in all, and two minutes without activity. */
    private static final int EXIT_POLLS_MAX = 360;

    private static final int IDLE_POLLS_MAX = 12;
    private static final Duration OUTPUT_CHECK = Duration.ofMillis(200);
    private static final int SIGNALS = 128;
    private static final Logger LOG = LoggerFactory.getLogger("laconic.notice");
    private static final String PYTHON_HINT = "LACONIC_PYTHON can name another Python";

    private final Script script;
    private final BoundedLog output;
    private final MemoryKills memory = new MemoryKills(MachineResources::memoryKills, MachineResources.MEMORY);
    private final BoundedLog.Place lastStart;
    private boolean killed;
    private Process process;
    private volatile boolean hasOwnData;
    private volatile boolean hasConnected;

    public ChildProcesses(Script script) throws IOException {
        this.script = script;
        output = new BoundedLog(
                script.output() == null
                        ? Files.createTempFile(TemporaryFolder.onDisk(), "output-", ".txt")
                        : script.output());
        lastStart = output.newPlace();
    }

    @Override
    public Path folder() throws IOException {
        return TemporaryFolder.inMemory();
    }

    @Override
    public SocketChannel connect(Path privateFolder, Watchdog timeout) throws IOException, ProcessGoneException {
        Path socket = privateFolder.resolve("socket");
        try (SocketPath socketPath = SocketPath.of(socket);
                ServerSocketChannel address = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            address.bind(socketPath.address());
            address.configureBlocking(false);
            lastStart.moveToEnd();
            killed = false;
            memory.onStart();
            process = startScript(socketPath.path());
            process.onExit().thenRun(timeout::wakeUp);
            boundOutputOf(process);
            awaitConnection(address, timeout);
            return address.accept();
        } finally {
            Files.deleteIfExists(socket);
            Files.deleteIfExists(privateFolder.resolve(Script.LAUNCHER));
        }
    }

    private void boundOutputOf(Process writer) {
        Thread.ofVirtual().name("laconic-output").start(() -> {
            try {
                for (boolean hasEnded = false; !hasEnded; output.shorten()) {
                    hasEnded = writer.waitFor(OUTPUT_CHECK);
                }
            } catch (IOException | InterruptedException e) {
                LOG.info("the output of {} can no longer be kept short: {}", this, e.toString());
            }
        });
    }

    private Process startScript(Path socket) throws ProcessGoneException {
        try {
            return ScriptStart.start(script, socket, output.path());
        } catch (IOException e) {
            throw new ProcessGoneException(this + " cannot be started: " + e.getMessage() + "; " + PYTHON_HINT);
        }
    }

    private void awaitConnection(ServerSocketChannel address, Watchdog timeout)
            throws IOException, ProcessGoneException {
        try {
            timeout.await(address, SelectionKey.OP_ACCEPT, this);
        } catch (ProcessGoneException e) {
            if (killed) {
                throw new ProcessGoneException(
                        e.getMessage() + " before it called laconic.sync, laconic.steps or laconic.serve");
            }
            List<String> output = lastLines();
            if (process.isAlive() || process.exitValue() == 0 || output.isEmpty()) {
                throw new ProcessGoneException(
                        e.getMessage() + " and had not called laconic.sync, laconic.steps or laconic.serve:"
                                + " put its training loop into a block of laconic.sync(model, optimizer)");
            }
            String why = shareable(MissingFile.lineIn(output));
            throw new ProcessGoneException(e.getMessage() + ": " + why + remedy(why));
        }
    }

    /** What to do about the error with which the script has ended before it connected; empty if that is not known. */
    private String remedy(String error) {
        Path file = script.file().toAbsolutePath();
        String module = Modules.nameInPackage(file);
        boolean needsPackage = error.contains("relative import with no known parent package")
                || error.endsWith("No module named '" + module.split("\\.")[0] + "'")
                        && Files.exists(file.resolveSibling("__init__.py"));
        if (needsPackage && script.module() == null) {
            return "; give -m " + module + " in place of the file, in the folder " + Modules.root(file, module);
        }
        if (error.startsWith("ModuleNotFoundError")) {
            String python = String.join(" ", script.python());
            return (MissingFile.isIn(error) ? "; else install it for " : " for ") + python + "; " + PYTHON_HINT;
        }
        return error.contains("MASTER_ADDR")
                ? "; leave out init_process_group, whose place Laconic takes, or give --processes-per-worker"
                : "";
    }

    @Override
    public boolean isAlive() {
        return process.isAlive();
    }

    @Override
    public long activityCounter() {
        long processor = processTree()
                .flatMap(each -> each.info().totalCpuDuration().stream())
                .mapToLong(Duration::toMillis)
                .sum();
        return processor + output.path().toFile().length();
    }

    @Override
    public boolean wasKilled() {
        return killed;
    }

    @Override
    public int exitCode() {
        return process == null || process.isAlive() ? 0 : process.exitValue();
    }

    @Override
    public BoundedLog outputFile() {
        return output;
    }

    @Override
    public boolean storesOutput() {
        return script.output() != null;
    }

    private Stream<ProcessHandle> processTree() {
        return Stream.concat(Stream.of(process.toHandle()), process.descendants());
    }

    @Override
    public String describeExit() {
        end(false);
        int code = process.exitValue();
        killed = code > SIGNALS;
        String how = !killed ? " ended with exit code " + code : " was killed by signal " + (code - SIGNALS);
        // The launcher of a group ends with an exit code when one of its processes is killed.
        boolean mayBeMemory = code - SIGNALS == 9 || code != 0 && script.groupSize() > 1;
        Optional<String> shortage = mayBeMemory ? memory.onFailure(toString(), System.nanoTime()) : Optional.empty();
        killed |= shortage.isPresent();
        return shortage.orElse(this + how);
    }

    @Override
    public boolean endsMachine() {
        return memory.endsMachine();
    }

    @Override
    public void onOwnData(boolean said) {
        hasOwnData = said;
        hasConnected = true;
    }

    /** A run that stores the output has all its workers on this machine. */
    @Override
    public boolean isPrivate() {
        return !storesOutput() && (hasConnected ? hasOwnData : script.seemsToHaveOwnData());
    }

    @Override
    public String shareable(String error) {
        if (!isPrivate()) {
            return MissingFile.withAdvice(error);
        }
        if (!hasConnected) { // Later, ScriptOutput shows these lines.
            lastLines().forEach(LOG::info);
        }
        LOG.info("{} has failed: {}", this, error);
        return "an error whose text stays at its site" + MissingFile.adviceAtSite(error);
    }

    @Override
    public List<String> output() {
        return isPrivate() ? List.of() : lastLines();
    }

    private List<String> lastLines() {
        try {
            List<String> lines = lastStart
                    .last(LINES_BYTES)
                    .lines()
                    .filter(line -> !line.isBlank())
                    .toList();
            int first = Math.max(0, lines.size() - LINES);
            int traceback = lines.lastIndexOf(TRACEBACK);
            return lines.subList(traceback < 0 ? first : Math.min(first, traceback), lines.size());
        } catch (IOException e) {
            return List.of("(" + output.path() + " cannot be read: " + e.getMessage() + ")");
        }
    }

    @Override
    public boolean end(boolean atOnce) {
        if (process == null || !atOnce && endsWithin(EXIT_GRACE_SECONDS)) {
            return true;
        }
        processTree().toList().forEach(ProcessHandle::destroyForcibly);
        return endsWithin(EXIT_GRACE_SECONDS);
    }

    @Override
    public void awaitEnd() {
        long signs = -1;
        int idlePolls = 0;
        for (int polls = 0;
                polls < EXIT_POLLS_MAX && idlePolls < IDLE_POLLS_MAX && !endsWithin(EXIT_GRACE_SECONDS);
                polls++) {
            long now = activityCounter();
            idlePolls = now == signs ? idlePolls + 1 : 0;
            signs = now;
        }
    }

    private boolean endsWithin(long seconds) {
        return process.onExit()
                .thenApply(ended -> true)
                .completeOnTimeout(false, seconds, TimeUnit.SECONDS)
                .join();
    }

    @Override
    public void discard() {
        if (script.output() == null) {
            output.path().toFile().delete();
        }
    }

    @Override
    public String toString() {
        return nameOf(script.file(), Path.of(""));
    }

    /** A script's path as the user types it in a folder; only its name if the script is elsewhere. */
    public static String nameOf(Path file, Path folder) {
        Path here = folder.toAbsolutePath().normalize();
        Path whole = here.resolve(file).normalize();
        boolean isBelow = whole.startsWith(here) && here.getParent() != null;
        return (isBelow ? here.relativize(whole) : whole.getFileName()).toString();
    }
}
