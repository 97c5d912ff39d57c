package laconic.job.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import laconic.actor.member.ClusterMember;
import laconic.job.training.ExperimentOptions;
import laconic.job.training.RunFolder;
import laconic.report.Version;
import laconic.store.RunHead;
import laconic.store.RunLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** After a pause, a leader may miss its own server before the election has told it of its successor. */
class PausedLeaderTest {

    /** The voters have elected another leader, and this one learns that only if it asks. */
    private static final class Replaced implements Mandate {
        final CompletableFuture<Void> trains = new CompletableFuture<>();

        @Override
        public void commit(RunHead head, RunLog.Recovered state) {
            if (state.round() > 0) {
                trains.complete(null);
            }
        }

        @Override
        public void confirm() {
            throw new UncheckedIOException(new IOException("this machine no longer leads"));
        }
    }

    /** It lasts until the client misses the server's heartbeats. */
    @Test
    @Tag("long")
    @Tag("slow")
    void itsRunDirectorySaysWhereTheResultIs(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("endless.conf"), """
                problem { type = logistic, data { type = synthetic, rows = 20, features = 2 } }
                workers = 1, method { type = sgd, step = 0.1 }, optimum = none
                faults.slow = [{ nodes = [worker-0], delay = 25ms }], stop.rounds = 1000000
                """);
        JoinSetup setup = JoinSetup.of(
                new JoinTraining(
                        ExperimentOptions.of(file.toString(), List.of()), List.of(), false, MemberRange.parse("1")),
                "a",
                false,
                line -> {});
        JoinMembers members = new JoinMembers("127.0.0.1:" + freePort(), null, true, null, line -> {});
        JoinCommand command = new JoinCommand();
        new CommandLine(command)
                .setOut(new PrintWriter(new StringWriter()))
                .setErr(new PrintWriter(new StringWriter()));
        RunFolder run = RunFolder.at(folder.resolve("run"));
        RunFolder.makePrivate(run.checkpoint());
        Replaced mandate = new Replaced();
        try (JoinState state = JoinState.locked(run, false)) {
            Leader leader = new Leader(
                    new Leader.Parts(
                            setup,
                            members,
                            new ServerNetwork.Open(setup),
                            new RemoteScripts(Optional.empty(), line -> {}),
                            mandate),
                    command,
                    state);
            FutureTask<Integer> serving = new FutureTask<>(leader::serve);
            new Thread(serving).start();
            ClusterMember worker = ClusterMember.start(
                    members.workerBesideServer(),
                    Version.text(),
                    new JoinWorkers(setup, members, JoinWorkers.Setting.BESIDE_SERVER));
            mandate.trains.get();
            leader.server().orElseThrow().abandon();
            assertThat(serving.get()).isNotZero();
            worker.abandon();
            worker.await();
        }
        assertThat(run.file("summary.json")).content().contains("the next leader has the result");
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }
}
