package laconic.job.resume;

import static laconic.store.RunRecord.State.BEGUN;
import static laconic.store.RunRecord.State.FINISHED;
import static laconic.store.RunRecord.State.STOPPED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import laconic.ChildProcess;
import laconic.experiment.Experiment;
import laconic.experiment.ExperimentKeys;
import laconic.store.RunRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which run a command means. A new run has the number of the command that begins it. */
class RunChoiceTest {

    private static final String SAME = "--members 2";
    private static final String NEW_RUN = "a new run begins";

    @TempDir
    private Path root;

    private RecordedMachine a;
    private RecordedMachine b;
    private long commands;

    @BeforeEach
    void makeMachines() throws IOException {
        a = machine("a");
        b = machine("b");
    }

    private RecordedMachine machine(String name) throws IOException {
        RecordedMachine machine = new RecordedMachine(root.resolve(name));
        Files.writeString(machine.home.resolve("train.py"), "");
        return machine;
    }

    private String train(String options, RunRecord.State end, RecordedMachine... machines) throws Exception {
        String said = machines[0].type(options, ++commands << Integer.SIZE);
        for (RecordedMachine each : machines) {
            each.join(machines[0]);
            Files.write(each.kept.folder().resolve("worker-0.model"), new byte[300_000]);
        }
        for (RecordedMachine each : machines) {
            each.end(end);
        }
        return said;
    }

    @Test
    void aRunThatContinueHasFinishedIsNotResumedEvenAfterItHasExpired() throws Exception {
        train(SAME, STOPPED, a, b);
        train("--continue --members 1", STOPPED, a);
        assertThatThrownBy(() -> a.type(SAME, 0)).hasMessageContainingAll("--continue --from 00000001", "--new");

        train("--continue", FINISHED, a);
        assertThat(train(SAME, FINISHED, a, b)).startsWith(NEW_RUN).contains("--from 00000001");

        a.folders.removeExpired(Instant.now().plus(Duration.ofDays(31)));
        assertThat(train(SAME, FINISHED, a, b)).isEqualTo(NEW_RUN);
    }

    @Test
    void aFormerFirstMachineLearnsOfTheTakeoverAsAWorker() throws Exception {
        train(SAME + " --out mine", BEGUN, a, b);
        train("--continue", FINISHED, b, a);

        assertThatThrownBy(() -> a.type(SAME + " --out mine", 0))
                .hasMessageContainingAll("has finished", "another --out");
    }

    @Test
    void aMachineRefusesAFormerFirstMachineThatHasMissedTheTakeover() throws Exception {
        train(SAME, BEGUN, a, b);
        train("--continue", FINISHED, b);

        assertThatThrownBy(() -> train(SAME, FINISHED, a, b)).hasMessageContainingAll("has finished", "--new");
        a.end(BEGUN);
    }

    @Test
    void aContinueThatEndsBeforeItsMachinesComeChangesNothing() throws Exception {
        train(SAME, FINISHED, a, b);
        a.type("--continue", 0);
        a.end(STOPPED);

        assertThat(train(SAME, FINISHED, a, b)).startsWith(NEW_RUN);
        a.folders.removeExpired(Instant.now().plus(Duration.ofDays(31)));
        assertThat(train(SAME, STOPPED, a, b)).startsWith(NEW_RUN);
    }

    @Test
    void continueListsSeveralRunsAndThoseOfOtherProjects() throws Exception {
        train(SAME, FINISHED, a, b);
        train(SAME, STOPPED, a, b);
        assertThatThrownBy(() -> a.type("--continue", 0))
                .hasMessageContainingAll("several", "--from 00000001  finished", "--from 00000002  unfinished");

        RecordedMachine moved = machine("moved");
        Files.move(a.home.resolve("state"), moved.home.resolve("state"));
        assertThatThrownBy(() -> moved.type("--continue", 0)).hasMessageContainingAll("no checkpoint", "in " + a.home);
        assertThat(train("--continue --from 00000001", FINISHED, moved, b))
                .contains("finished run trains on", "2 of its 2");
    }

    @Test
    void continueRefusesAnotherMethod() throws Exception {
        train(SAME, FINISHED, a, b);

        assertThatThrownBy(() -> a.type("--continue --from 00000001 --set preset=mcm", 0))
                .hasMessageContainingAll("--method mcm is not allowed", "begun without --method");
    }

    @Test
    void continueRefusesTheAutomaticSettingsAfterAPreset() throws Exception {
        a.completed = Files.createDirectory(root.resolve("with-preset"));
        new RunRecord(a.completed)
                .describe(
                        new RunRecord.Command("2", false, "train.py", ""),
                        "workers = 2, preset = mcm, problem { type = process, script = train.py }");
        train(SAME, FINISHED, a, b);

        assertThatThrownBy(() -> a.type("--continue --from 00000001 --set local.steps=auto", 0))
                .hasMessageContainingAll("--method auto is not allowed", "begun with --method mcm");
    }

    @Test
    void onlyARunOfSitesContinuesWithMoreMachines() throws Exception {
        train(SAME, STOPPED, a, b);
        assertThatThrownBy(() -> a.type("--continue --members 3", 0)).hasMessageContaining("places for 2 machines");

        try (Stream<Path> runs = Files.list(Path.of("src/test/resources/released/6ea7c4b2/sites/state-0/workers"))) {
            a.completed = runs.filter(Files::isDirectory).findFirst().orElseThrow();
        }
        train(SAME + " --new", STOPPED, a, b);
        assertThat(a.type("--continue --from 00000002 --members 3", 0)).contains("3 of its 3 machines");

        Experiment continued = a.state.experiment();
        assertThat(continued.workers()).isEqualTo(3);
        assertThat(continued.settings().get(ExperimentKeys.SLICE_SHARES)).containsExactly(1L, 0L, 0L);
        a.end(STOPPED);
    }

    @Test
    void onlyOutFindsARunThatNewHasReplaced() throws Exception {
        train(SAME, STOPPED, a, b);
        train(SAME + " --new", FINISHED, a, b);

        assertThat(train(SAME, FINISHED, a, b)).startsWith(NEW_RUN);
        assertThat(train(SAME + " --out runs/train-20300101-000001", FINISHED, a, b))
                .startsWith("continuing");
    }

    @ParameterizedTest
    @CsvSource({
        "f44fc60b, '', --members 2, continuing",
        "f44fc60b, '', --continue, this machine becomes the first",
        "88ec26c3, '', --members 2, continuing",
        "88ec26c3, '', --continue --from fff1, this machine becomes the first",
        "c86f3c81, '', --members 2, continuing",
        "c86f3c81, '', --continue --from 2675, this machine becomes the first",
        "6ea7c4b2, '', --members 2, continuing",
        "6ea7c4b2, '', --continue --from a357, this machine becomes the first",
        "d744de27, '', --members 2, continuing",
        "d744de27, runs/train-20261231-121707/checkpoint/replaced, --members 2, a new run",
        "d744de27, state/workers/fe1dcf928af7c9fb/ended, --members 2, a new run",
        "d744de27, state/workers/fe1dcf928af7c9fb/ended, --continue --from fe1d, the finished run trains on"
    })
    void theFilesOfAReleaseAreRead(String release, String marker, String options, String said) throws Exception {
        Path stored = Path.of("src/test/resources/released", release, "join");
        try (Stream<Path> files = Files.walk(stored)) {
            for (Path each :
                    files.skip(1).filter(file -> !file.endsWith("train.py")).toList()) {
                Files.copy(
                        each, a.home.resolve(stored.relativize(each).toString().replace("state-0", "state")));
            }
        }
        if (!marker.isEmpty()) {
            Files.createFile(a.home.resolve(marker));
        }

        assertThat(train(options, STOPPED, a)).startsWith(said);
    }

    private ChildProcess kept(String... options) throws Exception {
        ProcessBuilder command = new ProcessBuilder(ChildProcess.laconic("kept").toArray(String[]::new));
        command.command().addAll(List.of(options));
        command.environment().put("LACONIC_STATE", a.home.resolve("state").toString());
        return ChildProcess.run(command);
    }

    @Test
    void keptListsRunsAndRemovesOneThatDoesNotRun() throws Exception {
        train(SAME, BEGUN, a, b);
        train(SAME + " --new", STOPPED, a, b);

        assertThat(kept().stdout()).contains("2 runs", "00000001  running", "00000002  unfinished", "0.3 MB");
        assertThat(kept("--remove", "0").code()).isEqualTo(2);
        assertThat(kept("--remove", "00000001").code()).isEqualTo(2);
        assertThat(kept("--remove", "00000002").stdout()).contains("frees 0.3 MB");

        assertThat(KeptRun.all(a.folders)).extracting(KeptRun::name).containsExactly("00000001");
        assertThat(KeptRun.bytes(a.home.toFile())).isLessThan(400_000);
        assertThat(train(SAME, STOPPED, a, b)).startsWith(NEW_RUN);
    }
}
