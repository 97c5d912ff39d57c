package laconic.actor.member;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Scheduler;
import akka.actor.typed.javadsl.AskPattern;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import laconic.actor.host.Program;
import laconic.actor.protocol.Commands;
import laconic.actor.protocol.Control;
import laconic.actor.protocol.Run;
import laconic.actor.web.RunsPages;
import laconic.compress.coding.Chunks;
import laconic.network.ClusterException;
import laconic.network.Release;
import laconic.network.frame.FrameCodec;
import laconic.node.Report;
import laconic.process.Timeouts;
import laconic.store.CheckpointException;
import laconic.store.OpenFile;
import laconic.store.ReportHistory;
import laconic.store.RunLog;
import laconic.store.RunLogs;
import laconic.store.StoredModels;
import laconic.store.TemporaryFolder;

/**
 * Lists, submits, cancels and zips the runs of this process's server for the HTTP API ({@link RunsPages}).
 *
 * @param states the state directory; null if runs are not stored
 */
record LocalRuns(Supplier<Membership> membership, Program.Assembler assembler, Path states) implements RunsPages.Runs {

    private <T> T ask(Function<ActorRef<T>, Commands.Server> question) throws InterruptedException, ClusterException {
        Membership now = membership.get();
        Scheduler scheduler = now.system.scheduler();
        try {
            return AskPattern.ask(
                            now.runner(), question::apply, Timeouts.current().reply(), scheduler)
                    .toCompletableFuture()
                    .get();
        } catch (ExecutionException e) {
            throw new ClusterException(ClusterException.NOT_FINISHED, "the server does not answer", e);
        }
    }

    @Override
    public List<Run> all() throws Exception {
        return this.<Control.Runs>ask(Control.ListRuns::new).runs();
    }

    @Override
    public void cancel(long session) throws Exception {
        this.<Control.Runs>ask(client -> new Control.Cancel(session, client));
    }

    @Override
    public long submit(String experiment, int members) throws Exception {
        String resolved = assembler.resolve(experiment);
        Control.checkLength(resolved);
        Commands.Submit answer =
                ask(client -> new Control.Submit(resolved, members, false, Release.NUMBER, client, ""));
        if (answer instanceof Control.Rejected rejected) {
            throw rejected.exception();
        }
        return ((Control.Started) answer).session();
    }

    @Override
    public Chunks directory(long session) throws Exception {
        if (states == null) {
            throw ClusterException.badInput("this server keeps no runs; it has no state directory");
        }
        RunLogs.Ended run;
        try {
            run = new RunLogs(states).ended(session);
        } catch (CheckpointException e) {
            throw ClusterException.badInput(e.getMessage(), e);
        }
        Path folder = Files.createTempDirectory(TemporaryFolder.onDisk(), "run-");
        try (ReportHistory history = run.history()) {
            Path directory = Files.createDirectory(folder.resolve("run"));
            FrameCodec codec = new FrameCodec(session, 0);
            assembler.write(run.experiment(), recorder -> replay(history, codec, run.models(), recorder), directory);
            zip(directory, folder.resolve("zip"));
            return OpenFile.of(folder.resolve("zip")).chunks(1 << 20);
        } finally {
            TemporaryFolder.remove(folder);
        }
    }

    private static void replay(ReportHistory history, FrameCodec codec, StoredModels models, Consumer<Report> recorder)
            throws IOException {
        for (RunLog.LogRecord one = history.next();
                one != null;
                one = one.done() == RunLog.END ? null : history.next()) {
            Optional.ofNullable(ServerModels.completed(PersistentRun.decoded(codec, one), models))
                    .ifPresent(recorder);
        }
    }

    private static void zip(Path directory, Path file) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(file)));
                Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.filter(Files::isRegularFile).sorted().toList()) {
                // Model weights hardly compress, and trying takes long.
                zip.setLevel(
                        path.toString().endsWith(".safetensors")
                                ? Deflater.NO_COMPRESSION
                                : Deflater.DEFAULT_COMPRESSION);
                zip.putNextEntry(new ZipEntry(directory.relativize(path).toString()));
                Files.copy(path, zip);
                zip.closeEntry();
            }
        }
    }
}
