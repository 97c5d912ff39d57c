package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import laconic.actor.host.EmbeddedRun;
import laconic.actor.host.InjectedFaults;
import laconic.experiment.Catalogue;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.math.Vectors;
import laconic.node.EndingGradients;
import laconic.node.NodeFactory;
import laconic.node.Report;
import laconic.store.Checkpoint;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a run can be resumed after it ended because one node left while the others were in mid-round. */
class EndStateTest {

    private static final String TEXT = """
            workers = 4
            problem { type = least-squares, data { type = synthetic, rows = 80, features = 8 }, batch = 5 }
            method { type = gd }
            evaluate { every = 5 }
            durability { every = 5 }
            stop { rounds = 40 }
            optimum = none
            """;

    @TempDir
    private Path directory;

    private final List<Report> reports = new ArrayList<>();

    private Report.Finished run(Trial trial, NodeFactory processes) throws Exception {
        reports.clear();
        try (Checkpoint checkpoint = Checkpoint.open(directory, "test", trial.n() + 1)) {
            checkpoint.untilEnd();
            EmbeddedRun.run(trial.n(), processes, List.of(), reports::add, checkpoint, InjectedFaults.NONE);
        }
        return (Report.Finished) reports.get(reports.size() - 1);
    }

    /** The run resumes from the last point at which all nodes paused. */
    @ParameterizedTest
    @Timeout(value = 40, unit = TimeUnit.SECONDS)
    @CsvSource({"deep-squeeze, seed=1", "ef21, slices=2"})
    void isOneFromWhichARunContinues(String method, String more) throws Exception {
        List<String> overrides = new ArrayList<>(Catalogue.exampleOverrides(method));
        overrides.add(more);
        Trial trial = Trial.of(Experiment.parse(TEXT, "end", Path.of(""), overrides));
        EmbeddedRun.run(trial.n(), trial, reports::add);
        long whole = Vectors.digest(((Report.Finished) reports.get(reports.size() - 1)).model());

        Report.Finished left = run(trial, EndingGradients.in(trial.withSnapshots(), Map.of(3, 17L)));
        Report.Finished end = run(trial, trial.withSnapshots());

        assertThat(left.reason()).startsWith((method.equals("ef21") ? "worker" : "peer") + " 3 has left: ");
        assertThat(left.isDeserted()).isTrue();
        assertThat(end.reason()).isEqualTo("rounds");
        assertThat(Vectors.digest(end.model())).isEqualTo(whole);
    }
}
