package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import laconic.actor.member.Members;
import laconic.job.setup.ClusterProgram;
import laconic.process.Scripts;
import laconic.script.process.PythonScripts;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the float64 parameters of a training loop keep their precision: two workers descend to a known minimum. */
@Tag("long")
class Float64RunTest {

    private static final String FLOAT64 = "precision.wire=float64";

    /** The first parameter never moves, the second reaches its goal, and the third is float32. Worker 1 dies once if `kill` exists. */
    private static final String SCRIPT = """
            import os, signal
            import laconic, torch
            torch.manual_seed(1)
            still, start, goal = torch.randn(3, 12, dtype=torch.float64)
            model = torch.nn.ParameterList([still.clone(), start, torch.zeros(3)])
            optimizer = torch.optim.SGD(model.parameters(), 0.05)
            with laconic.sync(model, optimizer) as run:
                for step in range(run.step, 800):
                    if step == 101 and run.rank == 1 and os.path.exists("kill"):
                        os.remove("kill")
                        os.kill(os.getpid(), signal.SIGKILL)
                    optimizer.zero_grad()
                    ((1 + run.rank) * (model[1] - goal).square().sum() / 2 + (model[2] - 0.5).square().sum()).backward()
                    optimizer.step()
            torch.save([model.state_dict(), still, goal], f"final-{run.rank}.pt")
            """;

    private static final String CHECK = """
            import sys, torch
            from safetensors.torch import load_file
            saved = load_file("run/model.safetensors")
            for rank in range(2):
                model, still, goal = torch.load(f"final-{rank}.pt")
                torch.testing.assert_close(dict(model), saved, atol=0, rtol=0)
                torch.testing.assert_close(model["0"], still, atol=1e-14, rtol=0)
                torch.testing.assert_close(model["1"], goal, atol=1e-12, rtol=0)
                torch.testing.assert_close(model["2"], torch.full([3], 0.5))
            """;

    @TempDir
    private Path directory;

    private Path run;

    @BeforeEach
    void needsTorch() throws InterruptedException {
        PythonScripts.assumePython("torch", "safetensors");
        run = directory.resolve("run");
    }

    /** @param keys separated by semicolons */
    private Cli train(String keys, Object... command) throws IOException {
        List<Object> words = new ArrayList<>(List.of(command));
        words.addAll(List.of("--out", run, "--set", "workers=2"));
        for (String key : keys.split("; ")) {
            words.addAll(List.of("--set", key));
        }
        words.add(Files.writeString(directory.resolve("train.py"), SCRIPT));
        return succeeded(Cli.run(words.toArray()));
    }

    private static Cli succeeded(Cli ran) {
        assertThat(ran.code()).as(ran.toString()).isZero();
        return ran;
    }

    private void assertExact() throws Exception {
        List<String> command = new ArrayList<>(PythonScripts.PYTHON);
        command.addAll(List.of("-c", CHECK));
        Path said = directory.resolve("said.txt");
        Process python = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(said.toFile())
                .start();
        assertThat(python.waitFor(5, TimeUnit.MINUTES)).isTrue();
        assertThat(python.exitValue()).as(Files.readString(said)).isZero();
    }

    @Test
    @Tag("slow")
    void aModelThatTheHubSendsIsExact() throws Exception {
        String keys = "local.steps=4; method={ type = d-psgd, step = 1 }; topology.type=complete";
        assertThat(train(FLOAT64 + "; " + keys, "run").err()).doesNotContain("float32");

        assertExact();
    }

    @Test
    @Tag("slow")
    void aRestartedAndResumedRunInFragmentsIsExact() throws Exception {
        Files.createFile(directory.resolve("kill"));
        train(
                FLOAT64 + "; local={ steps = 1, delay = 1 }; fragments=3; range=8; stop.rounds=200"
                        + "; method={ type = double-squeeze, residual-in-model = true, up.type = identity, down.type = identity }",
                "run");
        succeeded(Cli.run("resume", run, "--set", "stop.rounds=2000"));

        assertThat(directory.resolve("kill")).doesNotExist();
        assertExact();
    }

    @Test
    @Tag("slow")
    void aClusterIsExact() throws Exception {
        Members members = new Members(new ClusterProgram(false, false, null));
        try {
            members.server();
            for (int k = 0; k < 2; k++) {
                members.worker(new ClusterProgram(
                        true, false, Scripts.only(String.join(" ", PythonScripts.PYTHON), directory)));
            }
            train(
                    FLOAT64 + "; local.steps=8; evaluate.send-model=true",
                    "submit",
                    "--cluster",
                    members.seed(),
                    "--members",
                    2);
        } finally {
            members.stop();
        }

        assertExact();
    }

    /** With {@code float64 = false} the run directory is as an earlier release wrote it. */
    @Test
    void aRunInFloat32WarnsOnceAndResumesInFloat32() throws Exception {
        Cli ran = train(FLOAT64 + "; problem.float64=false; local.steps=4; stop.rounds=5", "run");
        succeeded(Cli.run("resume", run, "--set", "stop.rounds=10"));

        assertThat(ran.err()).containsOnlyOnce("--set precision.wire=float64");
        assertThat(run.resolve("summary.json")).content().containsOnlyOnce("--set precision.wire=float64");
        assertThat(run.resolve("experiment.conf")).content().doesNotContain("float64 =");
    }
}
