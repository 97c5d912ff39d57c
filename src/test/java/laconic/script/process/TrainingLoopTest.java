package laconic.script.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import laconic.node.FetchProgress;
import laconic.script.message.LoopRequest;
import laconic.script.message.ScriptExit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a late worker's preparation and the departures of two real training loops, without nodes. */
class TrainingLoopTest {

    /** Worker 0 stays in its third step until the test closes the pipe. */
    private static final String SCRIPT = """
            import os, torch, laconic
            model = torch.nn.Linear(3, 1)
            optimizer = torch.optim.Adam(model.parameters())
            with laconic.sync(model, optimizer) as run:
                if run.rank == 0:
                    os.mkfifo("pipe")
                for step in run.steps(100):
                    if step == 2:
                        open("pipe").read()
                    if run.rank == 1:
                        with open(f"moments-before-{step}", "w") as file:
                            file.write(f"of step {optimizer.state[model.bias]['step']:.0f}")
                    model(torch.rand(3)).backward()
                    optimizer.step()
            print("after the block")
            """;

    @TempDir
    private Path directory;

    private ModelProcesses processes;

    private CompletableFuture<Map<String, Double>> steps(int worker, long round) {
        Map<String, Object> fields = Map.of(
                "vector",
                directory.resolve("vector-" + worker).toString(),
                "merge",
                false,
                "residual",
                false,
                "report",
                List.of(List.of(0, 4)),
                "fragments",
                1,
                "delay",
                0);
        return processes.ask(
                worker,
                new ScriptRequest.Steps(worker, round, 2, fields),
                processes.runStart().values(),
                new float[0],
                new float[0]);
    }

    @Test
    @Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aLateWorkerCopiesMomentsDuringAStepAndDepartingWorkersNeverLeave() throws IOException, InterruptedException {
        PythonScripts.assumePython("torch");
        ScriptSetup setup = new ScriptSetup(1, 2, ScriptSetup.Split.SHUFFLED, true);
        try (ModelProcesses opened =
                new ModelProcesses(PythonScripts.write(directory, SCRIPT), setup, 0, ModelProcess.TIMEOUT, List.of())) {
            processes = opened;
            for (int worker = 0; worker < 2; worker++) {
                processes.addWorker(worker);
                Files.write(directory.resolve("vector-" + worker), new byte[4 * Float.BYTES]);
            }
            TrainingLoop first = processes.loop(0);
            TrainingLoop late = processes.loop(1);
            steps(0, 0).join();
            CompletableFuture<?> second = steps(0, 1);
            try (OutputStream pipe = Files.newOutputStream(directory.resolve("pipe"))) {
                late.prepareReturn(1).join();
                assertThat(second).isNotDone();
                assertThat(late.answer(new LoopRequest.Value("waiting", 1))).isCompletedWithValue(null);
                pipe.flush();
            }
            second.join();
            steps(1, 2).join();
            assertThat(directory.resolve("moments-before-4")).hasContent("of step 2");

            CompletableFuture<Void> departure = late.depart();
            assertThat(departure).isNotDone();
            assertThat(steps(1, 3).join()).doesNotContainKey(ChannelSession.LEFT);
            assertThat(departure).isDone();
            assertThat(late.abort("").join()).isEqualTo(new ScriptExit(0, ""));
            assertThat(directory.resolve("printed-1")).isEmptyFile();

            first.onFetch(new FetchProgress(1, 1, 1, false));
            first.takeReturnNotice();
            departure = first.depart();
            for (ProcessHandle script : PythonScripts.running(directory)) {
                script.destroyForcibly();
                script.onExit().join();
            }
            CompletableFuture<?> unanswered = steps(0, 2);
            departure.join();
            assertThat(unanswered).isNotDone();
            assertThat(first.takeReturnNotice()).as("of a dead script").isNull();
        }
        assertThat(PythonScripts.running(directory)).isEmpty();
    }
}
