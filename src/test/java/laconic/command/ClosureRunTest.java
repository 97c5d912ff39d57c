package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import laconic.process.ExitCodes;
import laconic.script.process.PythonScripts;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code --method} on training loops in one process. */
@Tag("long")
class ClosureRunTest {

    /** After its block, the script trains a copy with plain PyTorch on both workers' batches, and prints the largest difference. */
    private static final String LOOP = """
            import copy
            import laconic
            import torch
            from torch.nn.functional import mse_loss
            from torch.utils.data import DataLoader, TensorDataset

            torch.manual_seed(1)
            inputs = torch.randn(8, 6, dtype=torch.float64)
            targets = inputs.sum(1, keepdim=True)
            loader = DataLoader(TensorDataset(inputs, targets), 2)
            model = torch.nn.Sequential(torch.nn.Linear(6, 4), torch.nn.Tanh(), torch.nn.Linear(4, 1)).double()
            plain = copy.deepcopy(model)

            def optimize(model):
                groups = [{"params": model[0].parameters(), "lr": 0.05}, {"params": model[2].parameters()}]
                optimizer = torch.optim.SGD(groups, 0.1, weight_decay=0.01)
                return optimizer, torch.optim.lr_scheduler.StepLR(optimizer, 2, 0.5)

            optimizer, schedule = optimize(model)
            with laconic.sync(model, optimizer) as run:
                for epoch in run.epochs(5):
                    for x, y in run.shard(loader):
                        def closure():
                            optimizer.zero_grad()
                            loss = mse_loss(model(x), y)
                            loss.backward()
                            return loss
                        optimizer.step(closure)
                    schedule.step()

            optimizer, schedule = optimize(plain)
            for epoch in range(5):
                for x, y in zip(inputs.split(4), targets.split(4)):
                    optimizer.zero_grad()
                    mse_loss(plain(x), y).backward()
                    optimizer.step()
                schedule.step()
            print(max((p - q).abs().max().item() for p, q in zip(model.parameters(), plain.parameters())))
            """;

    @TempDir
    private Path directory;

    @BeforeEach
    void needsTorch() throws InterruptedException {
        PythonScripts.assumePython("torch");
    }

    private Cli run(String script, String options) throws IOException {
        List<Object> words = new ArrayList<>(List.of("run", "--out", directory.resolve("run"), "--set", "workers=2"));
        words.addAll(List.of(options.split(" ")));
        words.add(Files.writeString(directory.resolve("train.py"), script));
        return Cli.run(words.toArray());
    }

    private String printed() throws IOException {
        return Files.readString(directory.resolve("run/script.txt")).strip();
    }

    @Test
    void withoutCompressionItIsPlainSgdWithTheScriptsScheduleGroupsAndWeightDecay() throws IOException {
        Cli ran = run(LOOP, "--method ef --set method.up={type=identity} --set precision.wire=float64");

        assertThat(ran.code()).as(ran.err()).isZero();
        assertThat(Double.parseDouble(printed())).isCloseTo(0, within(1e-12));
        assertThat(ran.out() + ran.err())
                .contains("not as published: a compressor is of another type", "The learning rate is not always 0.05");
        assertThat(Files.readString(directory.resolve("run/log.txt"))).containsOnlyOnce("The learning rate is not");
    }

    @Test
    void bothPointsOfAStepGetTheSameRandomNumbers() throws IOException {
        String drawing = LOOP.replace("loss.backward()", "loss.backward(); drawn.append(torch.rand(1).item())")
                .replace("plain = ", "drawn, plain = [], ")
                .replaceFirst("print\\(.*", "print(len(drawn) > 15, len(set(drawn)))");

        Cli ran = run(drawing, "--method m3");

        assertThat(ran.code()).as(ran.err()).isZero();
        assertThat(printed()).isEqualTo("True 10");
    }

    @Test
    void aMethodOfTwoPointsShowsTheLinesToALoopWithoutAClosure() throws IOException {
        Cli ran = run(LOOP.replace("optimizer.step(closure)", "closure(); optimizer.step()"), "--method 2direction");

        assertThat(ran.code()).isEqualTo(ExitCodes.BAD_INPUT);
        assertThat(ran.err()).contains("--method 2direction needs gradients at two points", "def closure():");
    }

    @Test
    void aStepWithoutItsClosureEndsTheRun() throws IOException {
        Cli ran = run(
                LOOP.replace("optimizer.step(closure)", "optimizer.step(closure) if epoch else optimizer.step()"),
                "--method mcm");

        assertThat(ran.code()).isNotZero();
        assertThat(ran.out()).contains("but this step has no closure");
    }

    @Test
    void aGradientThatIsNotFiniteIsLeftOutAndCounted() throws IOException {
        Cli ran = run(
                LOOP.replace("loss = mse_loss(model(x), y)", "loss = mse_loss(model(x), y) / (epoch != 1)"),
                "--method mcm");

        assertThat(ran.code()).as(ran.err()).isZero();
        assertThat(ran.err()).contains("Only 8 of 10 steps have reached the model: 2 were not finite");
        assertThat(Double.parseDouble(printed())).isLessThan(1);
    }
}
