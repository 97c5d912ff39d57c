package laconic.job.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.job.MemberRange;
import laconic.job.training.ExperimentOptions;
import laconic.job.training.SourceFile;
import laconic.process.Pin;
import laconic.process.Script;
import laconic.process.Scripts;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which differences between members are named, and which script a member then starts. */
class TrainingCheckTest {

    private static final String SCRIPT = "import os, nets.small as net\nSIGN = 1\nprint(SIGN)\n";
    private static final String ARGUMENTS = "problem.arguments=[--lr, \"0.01\"]";

    @TempDir
    private Path directory;

    private final List<String> printed = new ArrayList<>();
    private TrainingCheck server;

    @BeforeEach
    void describeServer() throws IOException {
        for (String machine : List.of("first", "second")) {
            write(machine + "/train.py", SCRIPT);
            write(machine + "/nets/small.py", "from . import (\n    os,  # none (here)\n    layers,\n)\n");
            write(machine + "/nets/layers.py", "A = 1\nB = 2\n");
            write(machine + "/unused.py", machine);
        }
        server = member("first/train.py", false, ARGUMENTS);
    }

    private void write(String name, String text) throws IOException {
        Files.createDirectories(directory.resolve(name).getParent());
        Files.writeString(directory.resolve(name), text);
    }

    private TrainingCheck member(String name, boolean allowsDifferent, String... overrides) {
        Path file = directory.resolve(name);
        Experiment experiment =
                ExperimentOptions.of(file.toString(), List.of(overrides)).readForCluster();
        return new TrainingCheck(
                new MemberRange(2, 2),
                experiment,
                Scripts.only("python3", file.getParent()),
                allowsDifferent,
                printed::add);
    }

    private void assertRefused(String difference, String... overrides) {
        assertThatThrownBy(() -> member("second/train.py", false, overrides)
                        .require(TrainingDescription.parse(server.terms(List.of(), false, null, null))))
                .isInstanceOf(BadInputException.class)
                .hasMessage(difference
                        + "; all machines must run the same training, unless this one has --allow-different");
    }

    private static Script started(TrainingCheck member) {
        return member.scripts().forWorkers(List.of(1)).script("train.py", List.of("--lr", "0.01"));
    }

    @Test
    void anotherMethodIsNamedAsItsOption() {
        assertRefused("--method differs: it is mcm, but not given on the first machine", ARGUMENTS, "preset=mcm");
    }

    @Test
    void anotherNameAndOtherLineEndingsAreTheSameTraining() throws IOException {
        write("second/copy.py", "\ufeff" + SCRIPT.replace("\n", "\r\n"));
        TrainingCheck member = member("second/copy.py", false, ARGUMENTS);

        assertThat(member.answer(server.question())).isEmpty();
        assertThat(started(member).file()).isEqualTo(directory.resolve("second/copy.py"));
        assertThat(printed).isEmpty();
    }

    @Test
    void onlyTheOptionAllowsOtherOptimizerSettings() {
        assertThat(started(member("second/train.py", true)).environment()).containsKey("LACONIC_MAY_DIFFER");
        TrainingCheck strict = member("second/train.py", false, ARGUMENTS);
        strict.answer(server.question());
        assertThat(started(strict).environment()).doesNotContainKey("LACONIC_MAY_DIFFER");
    }

    @Test
    void theFirstDifferingLineIsNamed() throws IOException {
        write("second/train.py", SCRIPT.replace("= 1", "= -1"));
        assertRefused("the script train.py differs from the first machine's in line 2", ARGUMENTS);
        write("second/train.py", SCRIPT + "exit()\n");
        assertRefused("the script train.py differs from the first machine's in line 4", ARGUMENTS);
    }

    @Test
    void importedFilesAreCompared() throws IOException {
        write("second/nets/layers.py", "A = 1\nB = 3\n");
        assertRefused("the script's module nets/layers.py differs from the first machine's in line 2", ARGUMENTS);
        Files.delete(directory.resolve("second/nets/layers.py"));
        assertRefused("the script's folder differs: nets/layers.py is only on the first machine", ARGUMENTS);
    }

    @Test
    void aPackageInSrcIsComparedUnlessAMachineHasInstalledIt() throws IOException {
        for (String machine : List.of("first", "second")) {
            write(machine + "/train.py", "from shop import labels");
            write(machine + "/src/shop/labels.py", "NAME = '" + machine + "'");
        }
        server = member("first/train.py", false);
        assertRefused("the script's module src/shop/labels.py differs from the first machine's in line 1");
        Files.delete(directory.resolve("second/src/shop/labels.py"));
        assertThat(member("second/train.py", false).answer(server.question())).isEmpty();
    }

    @Test
    void argumentsAndSettingsAreCompared() {
        assertRefused("the script's argument 1 differs: it is not given, but \"--lr\" on the first machine");
        assertRefused(
                "the script's argument 2 differs: it is \"0.1\", but \"0.01\" on the first machine",
                ARGUMENTS.replace("0.01", "0.1"));
        assertRefused(
                "the experiment's local.steps differs: it is 8, but auto on the first machine",
                ARGUMENTS,
                "local.steps=8");
    }

    @Test
    void theFolderOfADataFileIsNoDifference() throws IOException {
        String text = "workers = 2, method.type = gd, problem { type = logistic, data = \"/%s/rows.csv\" }";
        write("first/a.conf", text.formatted("data"));
        write("second/b.conf", text.formatted("mnt"));

        assertThat(member("second/b.conf", false)
                        .answer(member("first/a.conf", false).question()))
                .isEmpty();
    }

    @Test
    void withoutATokenBothEndsWarnOnceAndTheServersArgumentsApply() {
        TrainingCheck member = member("second/train.py", false);

        server.onAnswer("gpu-b", member.answer(server.question()));
        server.onAnswer("gpu-b", member.answer(server.question()));

        String sentence = "the script's argument 1 differs: it is not given, but \"--lr\" on the first machine;"
                + " the first machine's experiment and arguments apply";
        assertThat(printed).containsExactly("warning: " + sentence, "warning: gpu-b: " + sentence);
        assertThat(started(member).file()).isEqualTo(directory.resolve("second/train.py"));
        assertThat(started(member).arguments()).containsExactly("--lr", "0.01");
    }

    @Test
    void withoutATokenOtherCodeDoesNotStart() throws IOException {
        write("second/nets/layers.py", "A = 1\nB = 3\n");
        TrainingCheck member = member("second/train.py", false, ARGUMENTS);

        member.answer(server.question());

        assertThatThrownBy(() -> started(member))
                .isInstanceOf(BadInputException.class)
                .hasMessageContainingAll("nets/layers.py differs", "--allow-different");
    }

    @Test
    void aModuleInSrcIsComparedWithWhatItImportsFromTheWorkingFolder() throws IOException {
        write("first/src/shop/train.py", "import helper");
        write("first/helper.py", "");
        Path project = directory.resolve("first").toRealPath();
        Script script = new Script(
                List.of("python3"),
                project.resolve("src/shop/train.py"),
                "shop.train",
                List.of(),
                project,
                Map.of(Pin.PROJECT, project.toString()),
                null);

        assertThat(SourceFile.withImports(script))
                .extracting(SourceFile::name)
                .containsExactly("shop/train.py", "../helper.py");
    }

    @Test
    void theOptionStartsTheMembersOwnCommand() throws IOException {
        write("second/other.py", "pass\n");
        TrainingCheck member = member("second/other.py", true, "problem.arguments=[mine]");

        member.require(TrainingDescription.parse(server.terms(List.of(), false, null, null)));

        assertThat(member.answer(server.question())).contains("in line 1; with --allow-different");
        assertThat(started(member).file()).isEqualTo(directory.resolve("second/other.py"));
        assertThat(started(member).arguments()).containsExactly("mine");
    }
}
