package laconic.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import laconic.job.actor.JobSystem;
import laconic.job.election.Participant;
import laconic.job.election.ReplicatedEntry;
import laconic.job.election.Role;
import laconic.job.election.Standing;
import laconic.job.leader.LocalServer;
import laconic.job.leader.Seat;
import laconic.job.leader.ServerAccess;
import laconic.job.leader.ServerNetwork;
import laconic.job.resume.JoinState;
import laconic.job.resume.StoredServer;
import laconic.job.setup.JoinMembers;
import laconic.job.setup.JoinSetup;
import laconic.job.setup.JoinTraining;
import laconic.job.training.Console;
import laconic.job.training.ExperimentOptions;
import laconic.job.training.RunFolder;
import laconic.job.training.ShowOptions;
import laconic.job.worker.JoinWorkers;
import laconic.job.worker.LocalWorkers;
import laconic.network.auth.SharedInvitation;
import laconic.network.routing.ServerEndpoint;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After a pause, a leader may miss its own server before the election has told it of its successor. */
class PausedLeaderTest {

    private record Loopback(JoinMembers members) implements ServerAccess {
        @Override
        public Optional<ServerEndpoint> endpoint() {
            return Optional.empty();
        }

        @Override
        public ServerNetwork network(JoinSetup setup, boolean trains) {
            return new ServerNetwork.Open(setup, members);
        }
    }

    private final CompletableFuture<LocalServer> server = new CompletableFuture<>();
    private final CompletableFuture<Void> trains = new CompletableFuture<>();
    private final CompletableFuture<Machine.Event> end = new CompletableFuture<>();

    /** The voters have elected another leader, and this one learns that only if it asks. */
    private volatile boolean isReplaced;

    @TempDir
    private Path folder;

    /** It lasts until the client misses the server's heartbeats. */
    @Test
    @Tag("long")
    @Tag("slow")
    void itsRunDirectorySaysWhereTheResultIs() throws Exception {
        JoinSetup setup = endlessTraining();
        String address = "127.0.0.1:" + freePort();
        JoinMembers members = new JoinMembers(address, null, true, null, line -> {});
        RunFolder run = RunFolder.at(folder.resolve("run"));
        RunFolder.makePrivate(run.checkpoint());
        try (JobSystem system = new JobSystem()) {
            JoinWorkers program = new JoinWorkers(
                    setup,
                    members,
                    new JoinWorkers.Setting(
                            true, Map.of(), (each, nodes) -> {}, Optional.empty(), each -> Optional.empty(), folder));
            LocalWorkers workers = new LocalWorkers(
                    setup, members.workerBesideServer(), program, new CompletableFuture<>(), system.calls());
            PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
            Seat seat = new Seat(
                    Steps.done(setup),
                    Steps.done(Optional.of(workers)),
                    (agreed, term, before, stored) -> JoinState.locked(run, false),
                    Optional.of(new SharedInvitation(List.of(address), "s".repeat(32), "")),
                    Optional.empty(),
                    new Console(nowhere, nowhere, new ShowOptions()),
                    Optional.empty(),
                    () -> 0,
                    workers::join);
            lead(system, seat, address, members);
            system.await(CompletableFuture.anyOf(trains, end));

            isReplaced = true;
            server.join().member().orElseThrow().abandon();
            assertThat(system.await(end)).isEqualTo(new Machine.TermClosed());
            workers.member().join().abandon();
            workers.member().join().await();
        }
        assertThat(run.file("summary.json")).content().contains("the next leader has the result");
    }

    private JoinSetup endlessTraining() throws IOException {
        Path file = Files.writeString(folder.resolve("endless.conf"), """
                problem { type = logistic, data { type = synthetic, rows = 20, features = 2 } }
                workers = 1, method { type = sgd, step = 0.1 }, optimum = none
                faults.slow = [{ nodes = [worker-0], delay = 25ms }], stop.rounds = 1000000
                """);
        ExperimentOptions options = ExperimentOptions.of(file.toString(), List.of());
        return JoinSetup.of(new JoinTraining(options, List.of(), false, new MemberRange(1, 1)), "a", false, line -> {});
    }

    private void lead(JobSystem system, Seat seat, String address, JoinMembers members) {
        Job job = Jobs.elected("a", 1, List.of(address));
        Participant self = new Participant("a", 0, true, false, true);
        Standing elected = new Standing(self, Role.LEADER, 1, ReplicatedEntry.BLANK, 0, true, List.of(self), 1, false);
        var siblings = new Term.Siblings(this::onMachineEvent, this::vote, Optional.empty(), Optional.empty());
        system.<Term.Event>spawn("term", host -> {
            server.complete(new LocalServer(
                    seat,
                    1,
                    address,
                    event -> {
                        noteTraining(event, seat.invitation().orElseThrow());
                        host.tell(event);
                    },
                    new Loopback(members),
                    system));
            return new Term(host, job, elected, server.join(), siblings, Jobs.terminal(line -> {}));
        });
    }

    private void noteTraining(Term.Event event, SharedInvitation invitation) {
        if (event instanceof Term.Stored stored) {
            RunCopy copy = RunCopy.NONE.with(RunCopy.NONE.state(), 0, stored.server());
            if (StoredServer.of(copy, invitation).hub().round() > 0) {
                trains.complete(null);
            }
        }
    }

    private void vote(Voting.Event event) {
        if (event instanceof Voting.Commit commit) {
            commit.isCommitted().complete(!isReplaced);
        }
    }

    private void onMachineEvent(Machine.Event event) {
        if (event instanceof Machine.TermClosed || event instanceof Machine.TermEnded) {
            end.complete(event);
        }
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }
}
