package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import laconic.ChildProcess;
import laconic.Ports;
import laconic.report.directory.RunDirectory;
import laconic.script.process.PythonScripts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that repeating {@code laconic join} resumes a run after its members were killed or stopped. */
@Tag("long")
class JoinRecoveryTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** The slow link makes it last long enough to be interrupted. */
    private static final String EXPERIMENT = """
            workers = 4, optimum = none, stop.rounds = 300
            problem { type = logistic, data { type = synthetic, rows = 300, features = 8 }, l2 = 1e-2, batch = 5 }
            method { type = mcm, step = 0.1, up.type = qsgd, down.type = qsgd }
            faults.slow = [{ nodes = [worker-1, worker-3], delay = 20ms }]
            """;

    /** Notes each step with its learning rate and Adam's count of steps. With an argument it fails. */
    private static final String LOOP = """
            import os, sys, time, torch, laconic

            torch.manual_seed(1)
            model = torch.nn.Linear(6, 1)
            optimizer = torch.optim.Adam(model.parameters(), 0.05)
            schedule = torch.optim.lr_scheduler.LambdaLR(optimizer, lambda step: 1 - step / 600)
            with laconic.sync(model, optimizer) as run:
                for step in range(run.step, 600):
                    if sys.argv[1:] and step == 5:
                        sys.exit(7)
                    x = torch.randn(16, 6)
                    optimizer.zero_grad()
                    torch.nn.functional.mse_loss(model(x), x.sum(1, keepdim=True)).backward()
                    optimizer.step()
                    with open(f"steps-{run.rank}.txt", "a") as steps:
                        print(step, schedule.last_epoch, int(optimizer.state[model.bias]["step"]) - 1, file=steps)
                    schedule.step()
                    if step % 100 == 0:
                        print("passed step", step)
                    time.sleep(0.02)
            print("error", float((model.weight - 1).abs().max()))
            """;

    @TempDir
    private Path directory;

    private final List<Process> processes = new ArrayList<>();
    private int port;
    private String members = "2";

    @BeforeEach
    void write() throws IOException {
        port = Ports.handOver(Ports.reserve());
        Files.writeString(directory.resolve("mine.conf"), EXPERIMENT);
        Files.writeString(directory.resolve("train.py"), LOOP);
    }

    @AfterEach
    void killAll() {
        processes.forEach(JoinRecoveryTest::kill);
    }

    private static void kill(Process member) {
        List<ProcessHandle> scripts = member.descendants().toList();
        member.destroyForcibly().onExit().join();
        scripts.forEach(ProcessHandle::destroyForcibly);
    }

    private Process join(String name, Map<String, String> variables, String... words) throws IOException {
        List<String> command = ChildProcess.laconic("join", "--server", "127.0.0.1:" + port, "--members", members);
        command.addAll(List.of(words));
        ProcessBuilder program = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(name + ".log").toFile());
        program.environment().put("LACONIC_STATE", directory.resolve("state").toString());
        program.environment().putAll(variables);
        processes.add(ChildProcess.noticingLosses(program).start());
        return processes.get(processes.size() - 1);
    }

    /** Returns when it is the server. */
    private Process server(String... words) throws IOException {
        Process server = join("server", Map.of(), words);
        await().atMost(TIMEOUT).until(() -> log("server").contains("a server at"));
        return server;
    }

    private Process worker(String... words) throws IOException {
        return join("worker", Map.of(), words);
    }

    /** The file that the first line of a member's output names. */
    private Path fileLog(String name) throws IOException {
        return Path.of(log(name).lines().findFirst().orElseThrow().replace("this machine's log is ", ""));
    }

    private String log(String name) throws IOException {
        return Files.readString(directory.resolve(name + ".log"));
    }

    private void assertEndsWith(int code, Process... ending) throws Exception {
        for (Process member : ending) {
            assertThat(member.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .as(log("server") + log("worker"))
                    .isTrue();
            assertThat(member.exitValue()).as(log("server") + log("worker")).isEqualTo(code);
        }
    }

    private static List<Path> inside(Path folder) throws IOException {
        try (Stream<Path> paths = Files.isDirectory(folder) ? Files.list(folder) : Stream.empty()) {
            return paths.sorted().toList();
        }
    }

    private List<Path> runs() throws IOException {
        return inside(directory.resolve("runs"));
    }

    private static void awaitLines(Callable<Path> file, int count) {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> Files.readAllLines(file.call()).size() > count);
    }

    private void awaitRound(int round) {
        awaitLines(() -> runs().get(runs().size() - 1).resolve("rounds.csv"), round + 1);
    }

    private void assertHasTheSimulatorsDigest(Path run) throws IOException {
        Path simulated = directory.resolve("simulated");
        assertThat(Cli.run("simulate", directory.resolve("mine.conf"), "--out", simulated)
                        .code())
                .isZero();
        assertThat(RunDirectory.read(run).summary().get("digest"))
                .isEqualTo(RunDirectory.read(simulated).summary().get("digest"));
        assertThat(run.resolve("model.npz")).exists();
        assertThat(run.resolve("checkpoint")).doesNotExist();
    }

    @Test
    void aHealthyRunPrintsNoLogLines() throws Exception {
        assertEndsWith(0, server("mine.conf"), worker("mine.conf"));

        assertThat(log("server")).doesNotContain("INFO", "WARN", "error:", "node", "returning");
        List<String> lines = log("worker")
                .lines()
                .filter(line -> !line.startsWith("still waiting: "))
                .toList();
        assertThat(lines.subList(1, lines.size()))
                .containsExactlyInAnyOrder(
                        "this machine looks for its cluster at 127.0.0.1:" + port,
                        "this machine has joined; the first machine shows the progress",
                        "the run injects a delay of 0.02 s at workers 1, 3",
                        "this machine runs workers 2 to 3",
                        "the run has ended; the first machine has the result");
        assertThat(fileLog("worker")).content().contains("INFO", "released workers 2 to 3");
    }

    @Test
    @Tag("slow")
    void aKilledServerContinuesWithTheSameBits() throws Exception {
        Process server = server("mine.conf");
        Process worker = worker("mine.conf");
        awaitRound(30);
        kill(server);
        assertThat(runs().get(0).resolve("log.txt")).content().contains("mcm on logistic");
        assertThat(Cli.run("resume", runs().get(0)).err())
                .contains("the same laconic join on each machine continues it");

        assertEndsWith(0, server("mine.conf"), worker);

        assertThat(log("server")).contains("continuing the run in runs/mine-");
        assertThat(runs()).hasSize(1);
        assertHasTheSimulatorsDigest(runs().get(0));
    }

    @Test
    @Tag("slow")
    void aStoppedServerEndsTheOthersAndItsMovedRunContinues() throws Exception {
        Process server = server("mine.conf");
        Process worker = worker("mine.conf");
        awaitRound(30);
        server.destroy();
        assertEndsWith(3, worker);
        assertEndsWith(143, server);
        assertThat(log("worker")).contains("laconic: the first machine was stopped");
        Path moved = Files.move(runs().get(0), directory.resolve("moved"));

        assertEndsWith(2, join("server", Map.of(), "--out", "moved", "--set", "seed=2", "mine.conf"));
        assertThat(log("server")).contains("--out moved has an unfinished run of another experiment");
        assertEndsWith(0, server("--out", "moved", "mine.conf"), worker("mine.conf"));

        assertHasTheSimulatorsDigest(moved);
    }

    @Test
    @Tag("slow")
    void aRangeThatWouldLeaveRowsOutIsRefusedBeforeTheFirstRound() throws Exception {
        members = "1..4";

        assertEndsWith(2, server("mine.conf"));

        assertThat(log("server")).contains("only 1 of 4 machines are here, and nobody would train the others' shares");
    }

    @Test
    @Tag("slow")
    void aRunOfARangeEndsBelowItsQuorumAndContinuesWithItsFewestMembers() throws Exception {
        members = "2..4";
        // A problem without rows, of which absent workers have no share.
        Files.writeString(
                directory.resolve("mine.conf"),
                EXPERIMENT.replaceFirst("problem .*", "problem { type = quadratic, dimension = 8 }"));
        Process server = join("server", Map.of("LACONIC_MEMBERS_TIMEOUT", "30s"), "--strict", "mine.conf");
        await().atMost(TIMEOUT).until(() -> log("server").contains("a server at"));
        Process worker = worker("mine.conf");
        awaitRound(30);
        worker.destroy();

        assertEndsWith(3, server);
        assertThat(log("server"))
                .containsPattern("it waits until \\d\\d:\\d\\d:\\d\\d .* for worker 1 of 127.0.0.1:")
                .contains("the same laconic join on each machine continues it")
                .contains(", which ran worker 1, has left")
                .doesNotContain("participation.deadline");

        assertEndsWith(0, server("--strict", "mine.conf"), worker("mine.conf"));
        assertThat(runs()).hasSize(1);
        assertThat(RunDirectory.read(runs().get(0)).summary().get("round")).hasToString("300");
        assertThat(runs().get(0).resolve("log.txt"))
                .content()
                .contains("worker 3 has not come yet")
                .doesNotContain("worker 3 is out of the run");
    }

    @Test
    @Tag("slow")
    void anOptionBeginsAnewAndVariablesFixThePorts() throws Exception {
        Process server = server("mine.conf");
        Process worker = worker("mine.conf");
        awaitRound(1);
        kill(server);
        kill(worker);
        int own = Ports.handOver(Ports.reserve());
        int page = Ports.handOver(Ports.reserve());

        assertEndsWith(
                0,
                server("--new", "mine.conf"),
                join("worker", Map.of("LACONIC_PORT", "" + own, "LACONIC_METRICS_PORT", "" + page), "mine.conf"));

        assertThat(fileLog("worker")).content().contains("a worker at 127.0.0.1:" + own, "http://127.0.0.1:" + page);
        assertThat(runs()).hasSize(2);
        assertThat(runs().get(0).resolve("summary.json")).doesNotExist();
        assertHasTheSimulatorsDigest(runs().get(1));
    }

    @Test
    @Tag("slow")
    void slicesContinueWithSchedulesAndOptimizersWhenAllWereKilled() throws Exception {
        PythonScripts.assumePython("torch");
        Process server = server("train.py");
        Process worker = worker("train.py");
        awaitLines(() -> directory.resolve("steps-0.txt"), 400);
        kill(server);
        kill(worker);
        Path states = directory.resolve("state").resolve("workers");
        assertThat(PosixFilePermissions.toString(
                        Files.getPosixFilePermissions(inside(states).get(0))))
                .isEqualTo("rwx------");

        assertEndsWith(0, server("train.py"), worker("train.py"));

        assertThat(log("server"))
                .contains("All workers were lost. The run returns to their checkpoint")
                .containsPattern("finished after \\d+ rounds in \\d")
                .containsPattern("error (0\\.00|\\S+e-)");
        for (String file : List.of("steps-0.txt", "steps-1.txt")) {
            List<String> steps = Files.readAllLines(directory.resolve(file));
            assertThat(steps)
                    .allMatch(line -> line.matches("(\\d+) \\1 \\1"))
                    .containsOnlyOnce("0 0 0")
                    .endsWith("599 599 599");
        }
        assertThat(runs()).hasSize(1);
        assertThat(inside(states)).hasSize(1);
    }

    /** Worker 0 takes its last steps only when worker 1 is preparing its return. That preparation lasts until the run is over. */
    @Test
    @Tag("slow")
    void aWorkerLeavesInOrderAndGetsTheModelIfTheRunEndsDuringItsReturn() throws Exception {
        PythonScripts.assumePython("torch");
        String gates = """
                from laconic._recovery.recovery import Recovery
                def wait_for(file):
                    while not os.path.exists(file):
                        time.sleep(0.05)
                def prepare(self, request, original=Recovery.prepare):
                    open("returning", "w").close()
                    wait_for("final-0.txt")
                    return original(self, request)
                Recovery.prepare = prepare
                """;
        Files.writeString(
                directory.resolve("train.py"),
                LOOP.replace("torch.manual_seed(1)", gates + "torch.manual_seed(1)")
                                .replace(
                                        "time.sleep(0.02)",
                                        "wait_for('returning') if step == 590 else time.sleep(0.02)")
                        + "print(model.weight.tolist(), file=open(f'final-{run.rank}.txt', 'w'))\n");
        Process server = server("train.py");
        Process worker = worker("train.py");
        awaitLines(() -> directory.resolve("steps-1.txt"), 100);

        worker.destroy();
        assertEndsWith(143, worker);
        assertEndsWith(0, worker("train.py"), server);

        assertThat(runs().get(0).resolve("log.txt"))
                .content()
                .contains("it was told to leave")
                .doesNotContain("of the server was lost");
        assertThat(runs().get(0).resolve("incidents.csv"))
                .content()
                .contains("slice_moved")
                .doesNotContain("worker_returned");
        assertThat(Files.readAllLines(directory.resolve("steps-0.txt"))).hasSize(600);
        assertThat(directory.resolve("final-1.txt")).hasSameTextualContentAs(directory.resolve("final-0.txt"));
    }

    @Test
    @Tag("slow")
    void oneServerContinuesAScriptAndRepeatsNoOutput() throws Exception {
        PythonScripts.assumePython("torch");
        String[] words = {"--set", "local.steps=8", "train.py"};
        Process server = server(words);
        Process worker = worker(words);
        awaitLines(() -> directory.resolve("steps-0.txt"), 250);
        kill(server);

        assertEndsWith(0, server(words), worker);

        assertThat(runs().get(0).resolve("script-1.txt"))
                .content()
                .containsOnlyOnce("passed step 100")
                .containsOnlyOnce("passed step 500");
        assertThat(Files.readAllLines(directory.resolve("steps-0.txt")))
                .containsOnlyOnce("0 0 0")
                .last()
                .asString()
                .startsWith("599 599 ");
    }

    @Test
    @Tag("slow")
    void aMemberReadsWhyTheRunHasFailed() throws Exception {
        String[] words = {"--set", "method.step=1e200", "mine.conf"};
        assertEndsWith(1, server(words), worker(words));
        assertThat(log("worker"))
                .contains("the run has ended with exit code 1: ")
                .doesNotContain("says why");
    }

    @Test
    void mistakesEndAllMembersWithTheirReason() throws Exception {
        PythonScripts.assumePython("torch");
        Files.writeString(directory.resolve("train.py"), "import laconic(");
        assertEndsWith(2, server("train.py"), worker("train.py"));
        assertThat(log("server")).contains("SyntaxError");
        assertThat(log("worker")).contains("the run has ended with exit code 2");
        assertThat(runs()).isEmpty();

        assertEndsWith(2, join("server", Map.of("LACONIC_PORT", "abc"), "mine.conf"));
        assertThat(log("server")).contains("laconic: LACONIC_PORT = abc is not allowed");
    }

    @Test
    @Tag("slow")
    void allMembersHaveTheExitCodeOfAScriptOutsideTheExperimentsFolder() throws Exception {
        PythonScripts.assumePython("torch");
        Files.writeString(
                Files.createDirectory(directory.resolve("experiments")).resolve("fails.conf"),
                "workers = 2, problem { type = process, script = \"../train.py\", arguments = [fail] }");

        assertEndsWith(7, server("experiments/fails.conf"), worker("experiments/fails.conf"));
    }
}
