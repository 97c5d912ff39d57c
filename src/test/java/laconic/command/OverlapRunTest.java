package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import laconic.ChildProcess;
import laconic.actor.member.Members;
import laconic.experiment.Experiment;
import laconic.job.setup.ClusterProgram;
import laconic.process.Scripts;
import laconic.script.process.PythonScripts;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests training loops that overlap computation with communication, and loops that keep the compression residual in the model. */
@Tag("long")
class OverlapRunTest {

    /** Two workers with quadratics of their own. PLAIN is the same training by the rules, in one process. */
    private static final String MODEL = """
            import sys, torch
            torch.manual_seed(1)
            start, goals, scales = torch.randn(12), torch.randn(2, 12), torch.rand(2, 12) + 0.5
            STEPS, RATE = 40, 0.05
            """;

    private static final String QUADRATIC = MODEL + """
            import laconic
            model = torch.nn.ParameterList([start[:5].clone(), start[5:].clone()])
            optimizer = torch.optim.SGD(model.parameters(), RATE)
            with laconic.sync(model, optimizer, evaluate=lambda: {"loss": model[0].square().sum()}) as run:
                for step in range(run.step, STEPS):
                    optimizer.zero_grad()
                    (scales[run.rank] * (torch.cat(list(model)) - goals[run.rank]) ** 2 / 2).sum().backward()
                    optimizer.step()
            torch.save(torch.cat(list(model)).detach(), "final.pt") if run.rank == 0 else None
            """;

    private static final String PLAIN = MODEL + """
            delay, in_model = int(sys.argv[1]), sys.argv[2] == "true"
            def top(v):
                return v * (v.abs() >= v.abs().topk(3).values[-1])
            x, server, y, e, flying = start.clone(), 0, start.repeat(2, 1), torch.zeros(2, 12), None
            for step in range(1, STEPS + 1):
                y -= RATE * scales * (y - goals)
                if flying and flying[0] == step:
                    y += flying[1]
                if step % 4 == 0:
                    v = x - y + (0 if in_model else e)
                    c = torch.stack([top(each) for each in v])
                    e, server = v - c, server + c.mean(0)
                    m = top(server)
                    server, x = server - m, x - m
                    flying = step + delay, c - m if in_model else x - y
                    if delay == 0:
                        y += flying[1]
            torch.testing.assert_close(torch.load("final.pt"), x, atol=1e-5, rtol=0)
            """;

    /** Two workers have 8 batches in each of 4 epochs. */
    private static final String EPOCHS = """
            import os, time
            import laconic, torch
            from torch import nn
            from torch.utils.data import DataLoader, TensorDataset

            rank = int(os.environ["LACONIC_RANK"])
            torch.manual_seed(1)
            inputs = torch.randn(128, 6)
            loader = DataLoader(TensorDataset(inputs, inputs.sum(1, keepdim=True)), 8, shuffle=True)
            model = nn.Sequential(nn.Linear(6, 8), nn.BatchNorm1d(8), nn.Dropout(0.1), nn.Linear(8, 1))
            optimizer = torch.optim.SGD(model.parameters(), 0.05, momentum=0.5)
            schedule = torch.optim.lr_scheduler.StepLR(optimizer, 1, 0.5)
            def evaluate():
                return {"loss": nn.functional.mse_loss(model(inputs), inputs.sum(1, keepdim=True))}
            with laconic.sync(model, optimizer, evaluate=evaluate) as run:
                for epoch in run.epochs(4):
                    for x, y in run.shard(loader):
                        INSIDE
                        optimizer.zero_grad()
                        nn.functional.mse_loss(model(x), y).backward()
                        optimizer.step()
                        print(run.step, file=open(f"steps-{rank}.txt", "a"))
                    run.average()
                    schedule.step()
                    print([p.tolist() for p in model.parameters()], file=open(f"epochs-{rank}.txt", "a"))
            """;

    private static final String TOP = "{ type = top-k, ratio = 0.25 }";

    @TempDir
    private Path directory;

    private Path run;

    @BeforeEach
    void needsTorch() throws InterruptedException {
        PythonScripts.assumePython("torch");
        run = directory.resolve("run");
    }

    private static List<String> keys(int steps, String delay, boolean inModel, String... more) {
        List<String> keys = new ArrayList<>(List.of(
                "local={ steps = " + steps + ", delay = " + delay + " }",
                "method={ type = double-squeeze, residual-in-model = " + inModel + ", up " + TOP + ", down " + TOP
                        + " }"));
        keys.addAll(List.of(more));
        return keys;
    }

    private Cli train(String script, List<String> keys, Object... command) throws IOException {
        List<Object> words = new ArrayList<>(List.of(command));
        words.addAll(List.of("--out", run, "--set", "workers=2"));
        keys.forEach(key -> words.addAll(List.of("--set", key)));
        words.add(Files.writeString(directory.resolve("train.py"), script));
        Cli ran = Cli.run(words.toArray());
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran;
    }

    private Cli submit(String script, List<String> keys) throws Exception {
        Members members = new Members(new ClusterProgram(false, false, null));
        try {
            members.server();
            for (int k = 0; k < 2; k++) {
                members.worker(new ClusterProgram(
                        true, false, Scripts.only(String.join(" ", PythonScripts.PYTHON), directory)));
            }
            return train(script, keys, "submit", "--cluster", members.seed(), "--members", 2);
        } finally {
            members.stop();
        }
    }

    private Path modelOfEarlierRun(String name) throws IOException {
        return Files.move(run, directory.resolve(name)).resolve("model.safetensors");
    }

    private void assertTookEveryStepAndAgreed() throws IOException {
        for (int worker = 0; worker < 2; worker++) {
            assertThat(Files.readAllLines(directory.resolve("steps-" + worker + ".txt")))
                    .isEqualTo(IntStream.rangeClosed(1, 32)
                            .mapToObj(Integer::toString)
                            .toList());
        }
        assertThat(Files.readAllLines(directory.resolve("epochs-0.txt")))
                .hasSize(4)
                .isEqualTo(Files.readAllLines(directory.resolve("epochs-1.txt")));
    }

    @ParameterizedTest
    @CsvSource({"2, false", "0, true", "4, true"})
    void followsTheRulesInSpiteOfEvaluations(String delay, boolean inModel) throws Exception {
        train(QUADRATIC, keys(4, delay, inModel, "evaluate.every=3"), "run");

        List<String> command = new ArrayList<>(PythonScripts.PYTHON);
        command.addAll(List.of("-c", PLAIN, delay, Boolean.toString(inModel)));
        ChildProcess compared = ChildProcess.run(
                new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true));
        assertThat(compared.code()).as(compared.stdout()).isZero();
    }

    /** Round 4 ends in the midst of an epoch, round 5 before its average, and round 6 with it. */
    @ParameterizedTest
    @CsvSource({"2, false, 4", "3, true, 5", "2, true, 6"})
    @Tag("slow")
    void resumeContinuesWithTheSameBits(String delay, boolean inModel, int rounds) throws Exception {
        String script = EPOCHS.replace("INSIDE", "");
        train(script, keys(3, delay, inModel), "run");
        Path whole = modelOfEarlierRun("whole");
        train(script, keys(3, delay, inModel, "stop.rounds=" + rounds), "run");

        Cli resumed = Cli.run("resume", run, "--set", "stop.rounds=100");

        assertThat(resumed.code()).as(resumed.err()).isZero();
        assertThat(run.resolve("model.safetensors")).hasSameBinaryContentAs(whole);
    }

    /** The reference passes over the whole model in every round. {@code stop} ends both runs before the last turn. */
    @Test
    void fragmentsTrainTheBitsOfTheCompressorFragment() throws Exception {
        String reference = "{ type = fragment, blocks = 4, then " + TOP + " }";
        train(
                QUADRATIC,
                keys(2, "2", true, "stop.rounds=17", "method.up=" + reference, "method.down=" + reference),
                "run");
        Path whole = modelOfEarlierRun("reference");

        train(QUADRATIC, keys(2, "2", true, "stop.rounds=17", "fragments=3"), "run");

        assertThat(run.resolve("model.safetensors")).hasSameBinaryContentAs(whole);
    }

    /** Round 5 is in the midst of the turn that the first average takes. */
    @Test
    void fragmentsHaveTheSameBitsOnAClusterAndAfterResume() throws Exception {
        String script = EPOCHS.replace("INSIDE", "");
        List<String> keys = keys(2, "2", true, "fragments=3", "slice-shares=[1,3]", "range=16", "evaluate.every=4");
        train(script, keys, "simulate");
        assertTookEveryStepAndAgreed();
        Path simulated = modelOfEarlierRun("simulated");
        submit(script, keys);
        assertThat(modelOfEarlierRun("cluster")).hasSameBinaryContentAs(simulated);
        keys.add("stop.rounds=5");
        train(script, keys, "run");

        Cli resumed = Cli.run("resume", run, "--set", "stop.rounds=100");

        assertThat(resumed.code()).as(resumed.err()).isZero();
        assertThat(run.resolve("model.safetensors")).hasSameBinaryContentAs(simulated);
    }

    /** Without compression, the turn at the end leaves nothing unsent. Each worker moves every entry by its rank + 1 in each of 5 steps. */
    @ParameterizedTest
    @CsvSource({"2", "auto"})
    void theEndTakesAWholeTurn(String delay) throws Exception {
        String script = """
                import laconic, torch
                model = torch.nn.ParameterList([torch.zeros(12)])
                optimizer = torch.optim.SGD(model.parameters(), 1)
                with laconic.sync(model, optimizer) as run:
                    for step in run.steps(5):
                        model[0].grad = torch.full([12], -1.0 - run.rank)
                        optimizer.step()
                assert model[0].tolist() == [7.5] * 12, model[0]
                """;

        train(
                script,
                keys(2, delay, true, "fragments=4", "method.up={ type = identity }", "method.down={ type = identity }"),
                "run");

        assertThat(run.resolve("model.safetensors")).exists();
    }

    @Test
    void aKilledScriptContinuesWhereTheOthersAre() throws Exception {
        String kills =
                "if rank == 1 and run.step == 12 and not os.path.exists('killed'): open('killed', 'w'); os.kill(os.getpid(), 9)";

        Cli ran = train(EPOCHS.replace("INSIDE", kills), keys(3, "3", true), "run");

        assertThat(ran.err()).contains("Worker 1");
        assertThat(Files.readAllLines(directory.resolve("steps-1.txt"))).last().isEqualTo("32");
        assertThat(Files.readAllLines(directory.resolve("epochs-1.txt")))
                .last()
                .isEqualTo(Files.readAllLines(directory.resolve("epochs-0.txt")).get(3));
    }

    @Test
    void aRunThatEndsWithMostOfItsTrainingUnsentSaysSo() throws Exception {
        String method = "method={ type = double-squeeze, residual-in-model = true, up { type = top-k, k = 1 } }";

        Cli ran = train(QUADRATIC, List.of("local={ steps = 20, delay = 2 }", method), "run");

        assertThat(ran.err()).contains("of its training unsent");
        assertThat(run.resolve("summary.json")).content().contains("of its training unsent");
    }

    /** Without waiting, worker 0 would end when worker 1 has taken a third of its steps. */
    @Test
    @Tag("slow")
    void aFastWorkerEndsWithTheSlowOneAndTheRunNamesThePace() throws Exception {
        String script = """
                import time, laconic, torch
                model = torch.nn.Linear(2, 2)
                optimizer = torch.optim.SGD(model.parameters(), 0.1)
                with laconic.sync(model, optimizer) as run:
                    for step in run.steps(120):
                        time.sleep(0.09 if run.rank else 0.03)
                        optimizer.step()
                        print(run.rank, file=open("order.txt", "a"))
                """;

        Cli ran = train(script, List.of("local.steps=auto"), "run");

        List<String> order = Files.readAllLines(directory.resolve("order.txt"));
        assertThat(order).hasSize(240);
        assertThat(order.subList(230, 240))
                .as("the workers of the last ten steps")
                .contains("0", "1");
        assertThat(ran.out()).containsOnlyOnce("The pace is set by worker 1 ");
        assertThat(run.resolve("summary.json")).content().containsPattern("\"pace\" ?: \"The pace is set by worker 1 ");
    }

    /**
     * One worker is slower, so the two take different numbers of steps in a round. Its step outlasts an exchange even on a busy machine, so
     * the run has enough rounds for a choice.
     */
    @Test
    @Tag("slow")
    void aScriptWithoutAMethodChoosesItsSettingsOnACluster() throws Exception {
        String inside = "time.sleep(0.3 * rank); laconic.log(answer=42.0)";

        Cli ran = submit(EPOCHS.replace("INSIDE", inside), List.of());

        assertTookEveryStepAndAgreed();
        assertThat(ran.out()).contains("Laconic has chosen ");
        assertThat(run.resolve("summary.json")).content().containsPattern("\"answer\" ?: 42");
        Experiment chosen = Experiment.read(run.resolve("experiment.conf"), List.of());
        assertThat(chosen.isAutomatic()).isFalse();
        assertThat(chosen.text())
                .contains("delay = auto", "residual-in-model = true", "slices = 2", "aggregation = split");
        assertThat(chosen.fragments()).isPositive();
    }

    @Test
    @Tag("slow")
    void theAutomaticSettingsWorkWithASingleSlice() throws Exception {
        submit(EPOCHS.replace("INSIDE", ""), List.of("slice-shares=[0,1]", "local.steps=auto"));

        assertTookEveryStepAndAgreed();
        assertThat(Experiment.read(run.resolve("experiment.conf"), List.of()).text())
                .contains("delay = auto", "slices = 1", "slice-shares = [0, 1]");
    }
}
