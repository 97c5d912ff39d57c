package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import laconic.ChildProcess;
import laconic.actor.member.Members;
import laconic.job.setup.ClusterProgram;
import laconic.process.ExitCodes;
import laconic.process.Scripts;
import laconic.script.process.PythonScripts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests scripts that call laconic.sync end to end. The Python package's tests cover more kinds of scripts. */
@Tag("long")
class SyncRunTest {

    /** Each worker draws another start. Two workers have 8 batches in each of 4 epochs. The capitals are places for more. */
    private static final String SCRIPT = """
            import os, sys
            import laconic, torch
            from torch import nn
            from torch.utils.data import DataLoader, TensorDataset

            rank = int(os.environ["LACONIC_RANK"])
            print(rank, file=open("starts.txt", "a"))
            torch.manual_seed(1)
            inputs = torch.randn(128, 6)
            loader = DataLoader(TensorDataset(inputs, inputs.sum(1, keepdim=True)), 8, shuffle=True)
            torch.manual_seed(rank)
            model = nn.Sequential(nn.Linear(6, 8).requires_grad_(False), nn.BatchNorm1d(8), nn.Linear(8, 1))
            optimizer = torch.optim.SGD(model.parameters(), 0.1, momentum=0.5)
            schedule = torch.optim.lr_scheduler.StepLR(optimizer, 1, 0.5)
            print("arguments", *sys.argv[1:])
            BEFORE
            with laconic.sync(model, optimizer) as run:
                for epoch in run.epochs(4):
                    for x, y in run.shard(loader):
                        INSIDE
                        optimizer.zero_grad()
                        nn.functional.mse_loss(model(x), y).backward()
                        optimizer.step()
                        print(run.step, optimizer.param_groups[0]["lr"], file=open(f"steps-{rank}.txt", "a"))
                    run.average()
                    schedule.step()
                    torch.save(model.state_dict(), f"epoch-{rank}.pt")
            torch.save(model.state_dict(), f"final-{rank}.pt")
            print("done", run.rank, "of", run.workers)
            BEHIND
            """;

    /** Compares files of torch.save with the run's model. The run has no frozen parameters. */
    private static final String COMPARES = """
            import sys, torch
            from safetensors.torch import load_file
            run = load_file("run/model.safetensors")
            assert sorted(run) == ["1.bias", "1.num_batches_tracked", "1.running_mean", "1.running_var", "1.weight", "2.bias", "2.weight"]
            assert not torch.equal(run["1.weight"], torch.ones(8)) and run["1.running_mean"].any()
            models = [torch.load(name) for name in sys.argv[1:]]
            for model in models:
                assert torch.equal(model["0.weight"], models[0]["0.weight"])
                for name in run:
                    assert torch.equal(model[name], run[name]), name
            """;

    /** A periodic save goes by the clock. One of the very round of a kill would leave nothing to copy. */
    private static final String NEVER_SAVES =
            "import laconic._recovery.checkpoint; laconic._recovery.checkpoint.EVERY_SECONDS = 1e9";

    @TempDir
    private Path directory;

    private Path run;

    @BeforeEach
    void needsTorch() throws InterruptedException {
        PythonScripts.assumePython("torch", "safetensors");
        run = directory.resolve("run");
    }

    @AfterEach
    void nothingIsLeft() {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(
                        () -> assertThat(PythonScripts.running(directory)).isEmpty());
    }

    private Path script(String before, String inside, String behind) throws IOException {
        String text = SCRIPT.replace("BEFORE", before).replace("INSIDE", inside).replace("BEHIND", behind);
        return Files.writeString(directory.resolve("train.py"), text);
    }

    /** The buffer is too large to go with each round, so the JVM fetches it when stop has ended the run. */
    @Test
    void aLargeBufferOfTheFirstWorkerIsInTheFileAndInAllScripts() throws IOException {
        Path script = script(
                "model.register_buffer('queue', torch.zeros(300_000))",
                "model.queue += 1 + rank",
                "print('queue', model.queue.unique())");

        Cli result = train("run", script, "--set", "stop.rounds=2");

        assertThat(result.code()).as(result.err()).isZero();
        assertThat(run.resolve("script.txt")).content().contains("queue tensor([6.])");
        assertThat(run.resolve("script-1.txt")).content().contains("queue tensor([6.])");
        assertThat(Files.size(run.resolve("model.safetensors"))).isGreaterThan(1_200_000);
    }

    private Cli train(String command, Path script, Object... more) {
        List<Object> words =
                new ArrayList<>(List.of(command, "--out", run, "--set", "workers=2", "--set", "local.steps=3"));
        words.addAll(List.of(more));
        words.add(script);
        return Cli.run(words.toArray());
    }

    private JsonNode summary() throws IOException {
        return new ObjectMapper().readTree(run.resolve("summary.json").toFile());
    }

    private void assertAreTheRunsModel(String... files) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(PythonScripts.PYTHON);
        command.addAll(List.of("-c", COMPARES));
        command.addAll(List.of(files));
        ChildProcess compared = ChildProcess.run(
                new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true));
        assertThat(compared.code()).as(compared.stdout()).isZero();
    }

    /** Every step has the learning rate of its epoch, and the last is the 32nd. */
    private void assertKeepsTheSchedule(int worker) throws IOException {
        List<String> steps = Files.readAllLines(directory.resolve("steps-" + worker + ".txt"));
        assertThat(steps).last().asString().startsWith("32 ");
        assertThat(steps).allSatisfy(line -> {
            String[] words = line.split(" ");
            assertThat(Double.parseDouble(words[1])).isEqualTo(0.1 / (1 << (Integer.parseInt(words[0]) - 1) / 8));
        });
    }

    @Test
    void allWorkersEndWithTheRunsModel() throws Exception {
        String logs =
                "laconic.log(error=0.5, progress=0.25, left=1.0, bytes=2.0, accuracy=0.75, round=3.0, **{'a, b': 4, '(left)': 1.0})"; // also names of the channel's fields, and of columns
        Cli ran = Cli.run(
                "run", "--out", run, "--set", "workers=2", script("", logs, ""), "--lr", "0.01", "--out", "theirs");

        assertThat(ran.code()).as(ran.err()).isZero();
        String understood =
                "2 workers; 8 batches of 8 in each epoch; 4 of 6 tensors are exchanged, after every 16 steps";
        assertThat(ran.out())
                .contains("arguments --lr 0.01 --out theirs", understood, "done 0 of 2")
                .doesNotContain("done 1");
        assertThat(summary().get("script").asText()).startsWith(understood);
        assertThat(summary().get("error").asDouble()).isEqualTo(0.5);
        assertThat(summary().get("logged_numbers"))
                .hasToString(
                        "{\"(left)\":1,\"a, b\":4,\"accuracy\":0.75,\"bytes\":2,\"error\":0.5,\"left\":1,\"progress\":0.25,\"round\":3}");
        assertThat(summary().has("warnings")).isFalse();
        assertThat(run.resolve("script-1.txt")).content().contains("done 1 of 2");
        assertAreTheRunsModel("final-0.pt", "final-1.pt");
    }

    /** Members start no script just to inspect it, and the second copies the first one's initial model. */
    @Test
    void aClusterTrainsTheSameBitsAndCollectsTheOutput() throws Exception {
        Path script = script("", "", "");
        assertThat(train("simulate", script).code()).isZero();
        Path simulated = Files.move(run, directory.resolve("simulated"));
        Files.delete(directory.resolve("starts.txt"));
        Members members = new Members(new ClusterProgram(false, false, null));
        try {
            members.server();
            for (int k = 0; k < 2; k++) {
                members.worker(new ClusterProgram(
                        true, false, Scripts.only(String.join(" ", PythonScripts.PYTHON), directory)));
            }

            Cli ran = train("submit", script, "--cluster", members.seed(), "--members", 2);

            assertThat(ran.code()).as(ran.err()).isZero();
            assertThat(ran.out()).contains("done 0 of 2");
        } finally {
            members.stop();
        }
        assertThat(Files.readAllLines(directory.resolve("starts.txt"))).containsExactlyInAnyOrder("0", "1");
        assertThat(run.resolve("script-1.txt")).content().isEqualTo("arguments\ndone 1 of 2\n");
        assertThat(run.resolve("model.safetensors")).hasSameBinaryContentAs(simulated.resolve("model.safetensors"));
        assertAreTheRunsModel("final-0.pt", "final-1.pt");
    }

    /** Start, model file and final model cross every border in several ranges, which cut the parameters. */
    @ParameterizedTest
    @ValueSource(strings = {"keep.best=loss", "slices=2", "participation={ fraction = 0.5, sampling = fixed }"})
    @Tag("slow")
    void rangesTrainTheSameBitsOnACluster(String key) throws Exception {
        Path script = script("", "laconic.log(loss=1 / (1 + run.step % 7))", "");
        assertThat(train("simulate", script, "--set", key, "--set", "evaluate.every=2")
                        .code())
                .isZero();
        String digest = summary().get("digest").asText();
        Path whole = Files.move(run, directory.resolve("whole"));
        Members members = new Members(new ClusterProgram(false, false, null));
        try {
            members.server();
            for (int k = 0; k < 2; k++) {
                members.worker(new ClusterProgram(
                        true, false, Scripts.only(String.join(" ", PythonScripts.PYTHON), directory)));
            }

            Cli ran = train(
                    "submit",
                    script,
                    "--cluster",
                    members.seed(),
                    "--members",
                    2,
                    "--set",
                    key,
                    "--set",
                    "evaluate.every=2",
                    "--set",
                    "range=7");

            assertThat(ran.code()).as(ran.err()).isZero();
        } finally {
            members.stop();
        }
        assertThat(summary().get("digest").asText()).isEqualTo(digest);
        assertThat(run.resolve("model.safetensors")).hasSameBinaryContentAs(whole.resolve("model.safetensors"));
        assertThat(summary().has("best_model")).isEqualTo(key.startsWith("keep"));
        assertAreTheRunsModel("final-0.pt", "final-1.pt");
    }

    /** No evaluation has brought a model to the server, so the end has to. */
    @ParameterizedTest
    @Tag("slow")
    @CsvSource(
            delimiter = '|',
            value = {
                "if run.step == 17: raise ValueError('for good')                                      | 1",
                "if run.step == 17 and not os.path.exists('waits'): open('waits', 'w')  | 3"
            })
    void aClustersRunThatFailsOrIsCancelledLeavesItsNewestModel(String inside, int code) throws Exception {
        Path script = script(NEVER_SAVES, inside, "");
        if (code == ExitCodes.UNFINISHED) {
            Files.writeString(script, Files.readString(script).replace("run.epochs(4)", "run.epochs(10**6)"));
        }
        Members members = new Members(new ClusterProgram(false, false, null));
        try {
            members.server();
            members.worker(
                    new ClusterProgram(true, false, Scripts.only(String.join(" ", PythonScripts.PYTHON), directory)));
            CompletableFuture<Cli> ran = CompletableFuture.supplyAsync(
                    () -> train("submit", script, "--cluster", members.seed(), "--members", 1, "--set", "range=7"));
            if (code == ExitCodes.UNFINISHED) {
                await().atMost(Duration.ofMinutes(3)).until(() -> Files.exists(directory.resolve("waits")));
                assertThat(Cli.run("runs", "train", "--cluster", members.seed(), "--cancel")
                                .code())
                        .isZero();
            }

            assertThat(ran.join().code()).as(ran.join().err()).isEqualTo(code);
        } finally {
            members.stop();
        }
        assertAreTheRunsModel();
    }

    @Test
    void aWorkerThatIsKilledContinuesWhereTheOthersAre() throws Exception {
        String kill =
                "if rank == 1 and run.step == 17 and not os.path.exists('killed'): open('killed', 'x'); os.kill(os.getpid(), 9)";

        Cli ran = train("run", script(NEVER_SAVES, kill, ""));

        assertThat(ran.code()).as(ran.err()).isZero();
        assertThat(summary().get("warnings").toString())
                .contains("Worker 1 has missed steps", "at step 19, as worker 0");
        assertKeepsTheSchedule(1);
        assertAreTheRunsModel("final-0.pt", "final-1.pt");
    }

    /** EF21 begins with round -1. Both workers are lost, so neither has a state for the other. */
    @Test
    void workersThatAreAllKilledContinueAndSayWhatIsLost() throws Exception {
        String kill =
                "if run.step == 4 and not os.path.exists(f'killed-{rank}'): open(f'killed-{rank}', 'x'); os.kill(os.getpid(), 9)";

        Cli ran = train("run", script(NEVER_SAVES, kill, ""), "--set", "method.type=ef21");

        assertThat(ran.code()).as(ran.out() + ran.err()).isZero();
        assertThat(summary().get("warnings").toString()).contains("in round 0").doesNotContain("in round -1");
        assertAreTheRunsModel("final-0.pt", "final-1.pt");
    }

    @Test
    void stopLeavesTheBlockAndResumeContinuesWithTheSameBits() throws Exception {
        Path script = script("", "", "");
        assertThat(train("run", script).code()).isZero();
        Path whole = Files.move(run, directory.resolve("whole"));

        assertThat(train("run", script, "--set", "stop.rounds=6").code()).isZero();
        assertAreTheRunsModel("final-0.pt", "final-1.pt");
        Cli resumed = Cli.run("resume", run, "--set", "stop.rounds=100");

        assertThat(resumed.code()).as(resumed.err()).isZero();
        assertThat(run.resolve("model.safetensors")).hasSameBinaryContentAs(whole.resolve("model.safetensors"));
        assertKeepsTheSchedule(0);
    }

    @Test
    void aRunResumesAfterItAndItsScriptWereMoved() throws Exception {
        Path script = script("", "", "");
        assertThat(train("run", script, "--set", "stop.rounds=6").code()).isZero();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(run.resolve("workers"))))
                .isEqualTo("rwx------");
        Path elsewhere = Files.createDirectory(directory.resolve("elsewhere"));
        Files.move(script, elsewhere.resolve("train.py"));
        assertThat(Cli.run("resume", run, "--set", "stop.rounds=100").err())
                .contains("--script FILE says where it is now");
        run = Files.move(run, elsewhere.resolve("run"));

        Cli resumed = Cli.run("resume", run, "--set", "stop.rounds=100");

        assertThat(resumed.code()).as(resumed.err()).isZero();
        assertThat(resumed.err()).contains("and is now " + elsewhere.resolve("train.py"));
        assertThat(Files.readAllLines(elsewhere.resolve("steps-0.txt"))).last().isEqualTo("32 0.0125");
        assertThat(run.resolve("workers")).isNotEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "sys.exit(7 * rank) | 7 | worker 1: train.py ended with exit code 7",
                "open('no/file') | 1 | FileNotFoundError"
            })
    void anErrorBehindTheBlockIsTheCommands(String behind, int code, String reason) throws Exception {
        Cli ran = train("run", script("", "", behind));

        assertThat(ran.code()).as(ran.out() + ran.err()).isEqualTo(code);
        assertThat(summary().get("outcome").asText()).isEqualTo("failed");
        assertThat(summary().get("stop_reason").asText()).contains(reason);
        assertThat(ran.out()).contains("its model is saved", "model: " + run.resolve("model.safetensors"));
        assertThat(summary().get("script_exit_code").asInt()).isEqualTo(code);
    }

    @ParameterizedTest
    @CsvSource({"slices=null, 16", "slices=2, 0"})
    void aFailedRunHasNoDigestOfAnEarlierModel(String slices, int digits) throws Exception {
        Path script = script("", "if run.step == 9: raise ValueError('no row')", "");

        Cli ran = train("run", script, "--set", slices, "--set", "evaluate.every=500");

        assertThat(ran.code()).as(ran.out() + ran.err()).isEqualTo(1);
        assertThat(run.resolve("model.safetensors")).isNotEmptyFile();
        assertThat(summary().get("digest").asText()).hasSize(digits);
    }

    /** Python runs no handler then, so Laconic sees only that the process is gone. */
    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void aScriptThatExitsAtOnceIsNotStartedForEver(int code) throws Exception {
        Cli ran = train("run", script("", "if run.step == 4: os._exit(" + code + ")", ""), "--set", "workers=1");

        assertThat(ran.code()).as(ran.out() + ran.err()).isEqualTo(code);
        assertThat(summary().get("outcome").asText()).isEqualTo(code == 0 ? "finished" : "failed");
        // A last start writes the model, unless an evaluation of that round has done so.
        assertThat(Files.readAllLines(directory.resolve("starts.txt")).size())
                .isBetween(code == 0 ? 1 : 4, code == 0 ? 2 : 5);
        assertThat(run.resolve("model.safetensors")).isNotEmptyFile();
    }

    @Test
    void aRunThatFailsHasTheNewestModel() throws Exception {
        Cli ran = train("run", script("", "assert epoch < 2, 'no such row'", ""));

        assertThat(ran.code()).isEqualTo(1);
        assertThat(ran.out()).contains("AssertionError: no such row", "after 6 rounds");
        assertThat(directory.resolve("final-0.pt")).doesNotExist();
        assertAreTheRunsModel("epoch-0.pt", "epoch-1.pt");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "inputs += rank | the workers' data differ: row",
                "model[2] = nn.Linear(8, 1 + rank) | it trains 2.weight (2x8) where the first process trains 2.weight (1x8)"
            })
    void workersThatDifferAreRefusedBeforeRoundOne(String before, String reason) throws Exception {
        Cli ran = train("run", script(before, "", ""));

        assertThat(ran.code()).as(ran.out() + ran.err()).isEqualTo(2);
        assertThat(ran.out() + ran.err()).contains(reason);
        assertThat(directory.resolve("final-0.pt")).doesNotExist();
    }
}
