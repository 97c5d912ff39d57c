package laconic.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import laconic.compress.coding.StateWriter;
import laconic.job.actor.DirectCalls;
import laconic.job.election.Participant;
import laconic.job.election.ReplicatedEntry;
import laconic.job.election.Role;
import laconic.job.election.Standing;
import laconic.job.keeper.KeeperClient;
import laconic.job.keeper.KeeperFiles;
import laconic.job.keeper.KeeperFolder;
import laconic.job.mirror.FileCopies;
import laconic.job.mirror.RowCopies;
import laconic.job.resume.StoredServer;
import laconic.network.ClusterException;
import laconic.network.auth.SharedInvitation;
import laconic.network.call.KeeperCall;
import laconic.network.socket.HostPort;
import laconic.process.Timeouts;
import laconic.store.RunRecord;
import laconic.store.WorkerFolders;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** A real keeper on the loopback, and machines with real folders. Only their state machines' clock is the test's. */
public abstract class KeeperFixture {
    protected static final long SESSION = 7;
    protected static final FileTime LONG_AGO = FileTime.fromMillis(1_000_000);

    /** The keeper's folder is {@code volume}. Each machine's folder has that machine's name. */
    @TempDir
    protected Path root;

    protected final List<String> notices = new ArrayList<>();
    private final List<KeeperCall.Port> ports = new ArrayList<>();

    @AfterEach
    protected void closePorts() {
        ports.forEach(KeeperCall.Port::close);
    }

    protected static SharedInvitation invitation(String letter) throws ClusterException {
        return new SharedInvitation(List.of("127.0.0.1:1"), letter.repeat(32), "");
    }

    /** Starts a keeper on the one volume, with the secret of this letter. */
    protected KeeperClient install(String letter) throws Exception {
        SharedInvitation invitation = invitation(letter);
        KeeperFolder folder =
                new KeeperFolder(root.resolve("volume"), invitation.token().serverName(), line -> {});
        KeeperCall.Port port = KeeperCall.listen(invitation, 0, folder);
        ports.add(port);
        return new KeeperClient(invitation, new HostPort("127.0.0.1", port.number()), notices::add);
    }

    protected Path write(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        return Files.writeString(root.resolve(name), text);
    }

    /** The run's clock has as many nanoseconds as the run has rounds. */
    protected RunCopy run(KeeperClient keeper, RunRecord.State state, long session, long round) throws IOException {
        var server = new StoredServer(
                "3",
                "",
                List.of(),
                new StoredServer.Head(session, new byte[1], "", 3, Map.of()),
                new StoredServer.Hub(new byte[1], 1, round, round, 0, 0));
        return new RunCopy(
                state,
                0,
                5,
                "a:1",
                root.resolve("run").toString(),
                "",
                server.sealed(keeper.invitation()),
                List.of(),
                null);
    }

    protected Path folder(String machine) {
        return WorkerFolders.in(root.resolve(machine)).path(SESSION);
    }

    protected long keptRound() {
        return WorkerFolders.intactRound(root.resolve("volume/backup/workers"));
    }

    /** Gives a machine the checkpoint of a round, and the rows up to that round. */
    protected RunCopy train(KeeperClient keeper, String machine, long session, long round) throws Exception {
        Path folder = WorkerFolders.in(root.resolve(machine)).of(session);
        WorkerFolders.disk(folder, 1)
                .write(new StateWriter()
                        .number(round)
                        .vector(new double[20_000])
                        .saved());
        Files.setLastModifiedTime(folder.resolve("worker-1.model"), LONG_AGO);
        write(machine + "/history/rounds.csv", "rows to " + round);
        return run(keeper, RunRecord.State.BEGUN, session, round);
    }

    /** The machine {@code old} sends its checkpoint of round 40. */
    protected void sendBackup(KeeperClient keeper) throws Exception {
        write("run/rounds.csv", "rows");
        send(keeper, "old", train(keeper, "old", SESSION, 40));
    }

    protected void send(KeeperClient keeper, String machine, RunCopy copy) {
        send(keeper, machine, copy, false);
    }

    void send(KeeperClient keeper, String machine, RunCopy copy, boolean hasOwnData) {
        ManualHost<Backup.Event> backup = backup(keeper, machine, false);
        backup.tell(new Backup.Hosting(hasOwnData));
        backup.tell(new Backup.Observed(following(copy, false)));
        KeeperFixture.<Void, Backup.Event>ask(backup, Backup.SendLast::new);
    }

    /** The run that the pod {@code new} finds as a leader without any state. */
    protected Optional<RunCopy> restore(KeeperClient keeper) {
        return restore(backup(keeper, "new", true), RunCopy.NONE).filter(RunCopy::hasBegun);
    }

    static Optional<RunCopy> restore(ManualHost<Backup.Event> backup, RunCopy known) {
        return ask(backup, answer -> new Backup.Restore(known, answer));
    }

    /** The standing of a machine whose leader has the identity {@code leader}. */
    static Standing following(RunCopy copy, boolean hearsLeader) {
        var version = new ReplicatedEntry.Version(copy.term(), 1, "leader");
        var entry = new ReplicatedEntry(version, "leader", ReplicatedEntry.BLANK.voters(), true, copy.bytes());
        var self = new Participant("follower", Participant.NO_PLACE, true, false, true);
        return new Standing(self, Role.FOLLOWER, copy.term(), entry, 0, hearsLeader, List.of(), 0, false);
    }

    KeeperFiles files(KeeperClient keeper, String machine) {
        Path own = root.resolve(machine);
        var folders = new KeeperFiles.Folders(
                WorkerFolders.in(own),
                new RowCopies(own.resolve("history")),
                new FileCopies(own.resolve("files")),
                root.resolve("scratch"),
                root.resolve("work"),
                root.resolve("mark"),
                List.of(root.resolve("work/state")));
        return new KeeperFiles(keeper, folders, machine, stored -> true, DirectCalls.create());
    }

    ManualHost<Backup.Event> backup(KeeperClient keeper, String machine, boolean isPod) {
        ManualHost<Backup.Event> host = new ManualHost<>();
        host.start(new Backup(
                host, job(machine, isPod), files(keeper, machine), Jobs.terminal(notices::add), event -> {}));
        return host;
    }

    /** It waits for no absent keeper. */
    static Job job(String machine, boolean isPod) {
        var waits = new Job.Waits(Duration.ZERO, Duration.ZERO, Duration.ZERO);
        return new Job(
                machine,
                true,
                new MemberRange(3, 3),
                List.of("a:1"),
                false,
                isPod,
                Optional.empty(),
                waits,
                Timeouts.current());
    }

    /** @throws Failure if that is the answer */
    static <T, E> T ask(ManualHost<E> host, Function<CompletableFuture<T>, E> request) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        host.tell(request.apply(answer));
        host.settle();
        assertThat(answer).isDone();
        Throwable failure = answer.handle((result, thrown) -> thrown).join();
        if (failure != null) {
            throw Failure.of(failure);
        }
        return answer.join();
    }
}
