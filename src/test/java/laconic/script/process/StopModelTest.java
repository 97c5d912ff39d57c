package laconic.script.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import laconic.compress.Wire;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.Records;
import laconic.math.Ranges;
import laconic.math.SeededRandomness;
import laconic.node.ForwardingOutbox;
import laconic.node.Message;
import laconic.node.Node;
import laconic.node.NodeWrapper;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Recorder;
import laconic.node.Report;
import laconic.node.Timer;
import laconic.script.message.LoopRequest;
import laconic.script.message.RemoteCalls;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests which model a real training loop exports at a stop. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StopModelTest {

    private static final String SCRIPT = """
            import torch, laconic
            model = torch.nn.Linear(3, 1)
            optimizer = torch.optim.SGD(model.parameters(), lr=0.1)
            with laconic.sync(model, optimizer) as run:
                for step in run.steps(100):
                    model(torch.rand(3)).backward()
                    optimizer.step()
            """;

    private static final LoopRequest.Export NEWEST = new LoopRequest.Export(0, 0);

    /** One slice has the model of round 2, whose other downlink has not come. */
    private static final long KEPT_ROUND = 2;

    private static final Ranges KEPT = Ranges.of(new double[] {1, 2, 3, 4});

    private final Node node = new NodeWrapper(null) {
        @Override
        public long keepNewestModel() {
            return KEPT_ROUND;
        }

        @Override
        public Ranges keptModel() {
            return KEPT;
        }
    };

    private final RemoteCalls calls =
            new RemoteCalls(new Plan(1, new SeededRandomness(1, 1), Wire.FLOAT32, 1), 0, 0, (from, request) -> null);

    @TempDir
    private Path directory;

    private ModelProcesses processes;
    private TrainingLoop loop;
    private boolean gossips;

    @BeforeEach
    void trainTwoRounds() throws IOException, InterruptedException {
        PythonScripts.assumePython("torch");
        ScriptSetup setup = new ScriptSetup(1, 1, ScriptSetup.Split.SHUFFLED, true);
        processes =
                new ModelProcesses(PythonScripts.write(directory, SCRIPT), setup, 0, ModelProcess.TIMEOUT, List.of());
        processes.addWorker(0);
        Files.write(directory.resolve("vector"), new byte[4 * Float.BYTES]);
        loop = processes.loop(0);
        Path folder = Files.createDirectory(directory.resolve("state"));
        loop.joinRun(node, calls, new LoopSettings(false, false, false, 1, 0, false, true, folder, nanos -> 1));
        train(0);
        train(1);
    }

    @AfterEach
    void endScript() {
        if (processes != null) {
            processes.close();
        }
    }

    private void train(long round) {
        Map<String, Object> fields = Map.of(
                "vector",
                directory.resolve("vector").toString(),
                "merge",
                false,
                "residual",
                false,
                "report",
                List.of(List.of(0, 4)),
                "fragments",
                1,
                "gossip",
                gossips,
                "delay",
                0);
        ScriptRequest steps = new ScriptRequest.Steps(0, round, 2, fields);
        processes
                .ask(0, steps, processes.runStart().values(), new float[0], new float[0])
                .join();
    }

    @Test
    void aStopBetweenTwoDownlinksExportsTheModelOfItsCheckpoint() {
        Report.ModelFile expected =
                loop.export(new LoopRequest.Export(0, KEPT_ROUND), KEPT).join();

        loop.checkpoint().join();
        Report.ModelFile file = loop.export(NEWEST, null).join();

        assertThat(file.round()).isEqualTo(KEPT_ROUND);
        assertThat(file.content().toBytes()).isEqualTo(expected.content().toBytes());
    }

    @Test
    void aPeerExportsTheMeanOfTheStopAndNotALaterModel() throws DecodeException {
        gossips = true;
        train(2);
        long ofMean = requestStop().round();
        for (long round = 3; round <= ofMean + 1; round++) {
            train(round);
        }

        assertThat(loop.export(NEWEST, null).join().round()).isEqualTo(ofMean);
    }

    /** Returns what the loop asks of the hub. */
    private LoopRequest.WantMean requestStop() throws DecodeException {
        Recorder sent = new Recorder();
        CompletableFuture<Void> called = new CompletableFuture<>();
        calls.onStart(new ForwardingOutbox() {
            @Override
            protected Outbox host() {
                return sent;
            }

            @Override
            public Runnable alarm(Timer timer) {
                return () -> called.complete(null);
            }
        });
        loop.checkpointAll(false);
        called.join();
        calls.flush(sent);
        return (LoopRequest.WantMean)
                Records.decode(LoopRequest.class, sent.next(Message.Call.class).request());
    }
}
