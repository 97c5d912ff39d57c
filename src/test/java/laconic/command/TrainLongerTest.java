package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import laconic.ChildProcess;
import laconic.Ports;
import laconic.process.ExitCodes;
import laconic.script.process.PythonScripts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a finished training loop on a cluster goes on with its last step, moments and model. */
@Tag("long")
class TrainLongerTest {

    private static final String LOOP = """
            import torch, laconic

            torch.manual_seed(1)
            model = torch.nn.Linear(6, 1)
            optimizer = torch.optim.Adam(model.parameters(), 0.01)
            def state():
                return f"{run.step} {optimizer.state[model.bias].get('step')} {model.weight.sum():.3f}"
            with laconic.sync(model, optimizer) as run:
                for step in range(run.step, %d):
                    print("before", state())
                    optimizer.zero_grad()
                    model(torch.randn(8, 6) + 1).sum().backward()
                    optimizer.step()
            print("after", state())
            """;

    @TempDir
    private Path directory;

    private final List<Process> members = new ArrayList<>();
    private String address;

    @AfterEach
    void killAll() {
        members.forEach(each -> each.destroyForcibly().onExit().join());
    }

    private void prepare(String keys) throws Exception {
        PythonScripts.assumePython("torch");
        address = "127.0.0.1:" + Ports.handOver(Ports.reserve());
        Files.writeString(
                directory.resolve("a.conf"), "workers = 2, problem { type = process, script = train.py }, " + keys);
    }

    private ProcessBuilder laconic(Object... words) {
        ProcessBuilder program = new ProcessBuilder(ChildProcess.laconic(words))
                .directory(directory.toFile())
                .redirectErrorStream(true);
        program.environment().put("LACONIC_STATE", directory.resolve("state").toString());
        return program;
    }

    private String train(int steps, Object... words) throws Exception {
        Files.writeString(directory.resolve("train.py"), LOOP.formatted(steps));
        ChildProcess ran = ChildProcess.run(laconic(words));
        assertThat(ran.code()).as(ran.stdout()).isZero();
        return ran.stdout();
    }

    private static void assertGoesOn(String first, String longer) {
        String end = Pattern.compile("after (20 20.0 .*)")
                .matcher(first)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        assertThat(longer).contains("before " + end, "after 30 30.0 ").doesNotContain("were lost");
    }

    private void joinTwice(String method) throws Exception {
        prepare("local.steps = 8, " + method);
        String first = train(20, "join", "--invite", address, "--members", 1, "a.conf");
        assertThat(first).contains("can train longer");
        assertGoesOn(first, train(30, "join", "--invite", address, "--continue", "a.conf"));
    }

    @Test
    @Tag("slow")
    void withASingleServer() throws Exception {
        joinTwice("method.type = sgd");
    }

    @Test
    @Tag("slow")
    void withGossip() throws Exception {
        joinTwice("method { type = d-psgd, step = 1 }, topology.type = complete");
    }

    private void start(String role, String port) throws IOException {
        ProcessBuilder member = laconic(
                "node", "--config", Path.of("cluster-config", role + ".conf").toAbsolutePath());
        member.environment()
                .putAll(Map.of(
                        "LACONIC_SEEDS",
                        address,
                        "LACONIC_PORT",
                        port,
                        "LACONIC_METRICS_ENABLED",
                        "off",
                        "LACONIC_SCRIPTS",
                        directory.toString()));
        members.add(
                member.redirectOutput(directory.resolve(role + ".log").toFile()).start());
    }

    @Test
    @Tag("slow")
    void onAPermanentCluster() throws Exception {
        prepare("local.steps = auto");
        start("server", address.split(":")[1]);
        start("worker", "0");

        assertGoesOn(
                train(20, "submit", "a.conf", "--cluster", address),
                train(30, "runs", "a", "--cluster", address, "--continue"));
    }

    @Test
    @Tag("slow")
    void aFailedRunOnAPermanentClusterGoesOnWithTheCorrectedScript() throws Exception {
        prepare("local.steps = auto");
        start("server", address.split(":")[1]);
        start("worker", "0");
        String first = train(20, "submit", "a.conf", "--cluster", address);
        Object[] goOn = {"runs", "a", "--cluster", address, "--continue"};
        String failing = LOOP.formatted(30).replace("optimizer.zero_grad()", "assert step < 20");
        Files.writeString(directory.resolve("train.py"), failing);
        ChildProcess failed = ChildProcess.run(laconic(goOn));
        assertThat(failed.code()).as(failed.stdout()).isEqualTo(ExitCodes.FAILED);

        assertGoesOn(first, train(30, goOn));
    }
}
