package laconic.job.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import laconic.experiment.Experiment;
import laconic.job.MemberRange;
import laconic.job.resume.RunChoice;
import laconic.job.setup.ClusterProgram;
import laconic.job.setup.JoinTraining;
import laconic.job.training.ExperimentOptions;
import laconic.node.ScriptQuestion;
import laconic.process.Scripts;
import laconic.script.process.PythonScripts;
import laconic.store.RunRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a script's first answer decides on the automatic settings, and that its text does not. */
class ScriptQuestionTest {

    private static final MemberRange MEMBERS = new MemberRange(4, 4);

    @TempDir
    private Path directory;

    private ExperimentOptions options(String script) throws IOException {
        return ExperimentOptions.of(
                Files.writeString(directory.resolve("train.py"), script).toString(), List.of());
    }

    private static Experiment parsed(String text) {
        return Experiment.parse(text, "the text", Path.of(""), List.of());
    }

    @Test
    @Tag("slow")
    void aServedModelIsAveragedWhateverItsCommentsSayAndStartsOnce() throws Exception {
        PythonScripts.assumePython("torch");
        ExperimentOptions options = options("""
                # Unlike laconic.sync(model), this script serves its model.
                import torch, laconic
                from torch.utils.data import DataLoader, TensorDataset
                print(file=open("starts", "a"))
                model, rows = torch.nn.Linear(1, 1), DataLoader(TensorDataset(torch.ones(8, 1), torch.ones(8, 1)))
                laconic.serve(model, torch.nn.MSELoss(), rows, optimizer=torch.optim.SGD(model.parameters(), 0.1))
                """);
        Scripts scripts = Scripts.only(String.join(" ", PythonScripts.PYTHON), directory);

        Experiment answered = parsed(new ClusterProgram(true, false, scripts)
                .resolve(options.question(options.readForCluster(), null).text()));

        assertThat(answered.needsScript()).isFalse();
        assertThat(List.of(answered.methodName(), answered.localSteps(), answered.slices(), answered.evaluateEvery()))
                .containsExactly("sgd", 16, 0, 50L);
        assertThat(Files.readAllLines(directory.resolve("starts"))).hasSize(1);
    }

    @Test
    @Tag("slow")
    void aLoopLoadsItsModelOnceAlthoughTheSharesComeLater() throws Exception {
        PythonScripts.assumePython("torch");
        ExperimentOptions options = options("""
                import torch, laconic
                print(file=open("starts", "a"))
                model = torch.nn.Linear(300, 300)
                with laconic.sync(model, torch.optim.SGD(model.parameters(), 0.1), pace="own"):
                    pass
                """);
        JoinTraining asked = new JoinTraining(options, List.of(), false, MEMBERS);
        Function<List<Integer>, String> question = shares -> asked.options(List.of())
                .question(asked.sharing(shares, true), null)
                .text();
        Scripts scripts = Scripts.only(String.join(" ", PythonScripts.PYTHON), directory);
        ClusterProgram early = new ClusterProgram(true, false, scripts);
        ClusterProgram late = new ClusterProgram(true, false, scripts);
        try {
            early.resolve(question.apply(List.of(1, 0, 0, 0)));
            String answer = early.resolve(question.apply(List.of(8, 8, 4, 0)));

            assertThat(Files.readAllLines(directory.resolve("starts"))).hasSize(1);
            assertThat(answer).isEqualTo(late.resolve(question.apply(List.of(8, 8, 4, 0))));
        } finally {
            early.closeEarlyScript();
            late.closeEarlyScript();
        }
    }

    @Test
    void anyScriptIsAskedWithTheAutomaticSettingsWhichAnEarlierReleaseReadsToo() throws IOException {
        ExperimentOptions options = options("from training import main\nmain()\n");
        ScriptQuestion question = options.question(options.readForCluster(), null);

        assertThat(ScriptQuestion.parse(question.text())).isEqualTo(question);
        assertThat(parsed(question.text()).isAutomatic()).isTrue();
    }

    @Test
    void anotherMachinesAnswerCannotChangeTheCommandOrReadThisMachine() throws IOException {
        Experiment asked = options("").read(ExperimentOptions.scriptArguments(List.of("include", "${RANK}")));

        assertThat(Completion.answered(asked, asked.text() + "problem.layers = [\"w 1x2\"]")
                        .needsScript())
                .isFalse();
        for (String line :
                List.of("problem.script = other.py", "problem.arguments = []", "include \"more\"", "name = ${?MINE}")) {
            assertThatThrownBy(() -> Completion.answered(asked, asked.text() + line))
                    .hasMessageContaining("worker 0 has answered with");
        }
    }

    @Test
    void aRunThatAnEarlierReleaseHasAveragedIsContinuedButNotOneOfAnotherCommand() throws IOException {
        ExperimentOptions options = options("from laconic import sync\n");
        JoinTraining asked = new JoinTraining(options, List.of(), false, MEMBERS);
        String stored = "# laconic join --members 4\n"
                + RunChoice.portable(asked.options(List.of()).ifServed());

        Files.writeString(directory.resolve("join"), stored);
        assertThat(RunChoice.isOf(new RunRecord(directory), asked)).isTrue();

        Files.writeString(
                directory.resolve("join"),
                stored + "# These settings follow from the command alone, and not from the script's text.\n");
        assertThat(RunChoice.isOf(new RunRecord(directory), asked)).isFalse();
    }
}
