package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.node.Column;
import laconic.node.Report;
import laconic.node.Row;
import laconic.report.Recorder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the warnings about results that could be misread, such as a fault scheduled after the end or peers without consensus. */
class ResultWarningsTest {

    private static final String SPLIT =
            "problem={ type = logistic, data { type = synthetic, rows = 300, features = 4 },"
                    + " split = dirichlet, dirichlet-alpha = 0.3, l2 = 0.1 }";

    @TempDir
    private Path directory;

    private Cli simulate(String name, String... settings) {
        List<Object> arguments = new ArrayList<>(List.of("simulate", "--out", directory.resolve(name)));
        for (String setting : settings) {
            arguments.add("--set");
            arguments.add(setting);
        }
        return Cli.run(arguments.toArray());
    }

    @Test
    void aFaultAfterTheEndNeverCame() throws IOException {
        Cli ran = simulate(
                "a", "network.latency=10ms", "faults={ crash = [ { node = worker-1, at = 100s } ] }", "stop.rounds=5");

        assertThat(ran.err()).contains("a crash of worker 1 from 100 s on. The training ended at 0.125 s.");
        assertThat(directory.resolve("a").resolve("incidents.csv")).doesNotExist();
    }

    /** The mean of peers that never talk has the loss of a good model, which nobody has. */
    @Test
    void peersThatDoNotAgreeAreNamed() {
        String[] gossip = {
            "workers=4",
            SPLIT,
            "stop.rounds=300",
            "method={ type = choco-sgd, step = 1, gossip { type = top-k, k = 1 } }"
        };
        assertThat(simulate("a", with(gossip, "method.consensus-step=1e-9")).err())
                .contains("warning: The peers do not agree: ");
        Cli agreed = simulate("b", with(gossip, "method.consensus-step=0.2"));
        assertThat(agreed.err()).doesNotContain("do not agree");
        assertThat(agreed.out())
                .containsPattern(
                        "\\n  this is the mean of the peers' models; their own are [0-9.e-]+ away from it, with a"
                                + " gap of at most [0-9.e-]+ on average\\n");
        assertThat(directory.resolve("b").resolve("report.html"))
                .content()
                .contains("Final gap of the peers&#39; mean model", "<dt>Gap of their own models</dt><dd>≤ ");
        assertThat(simulate("c", "stop.rounds=3").out()).doesNotContain("peers");
    }

    private static String[] with(String[] settings, String another) {
        List<String> all = new ArrayList<>(List.of(settings));
        all.add(another);
        return all.toArray(String[]::new);
    }

    @Test
    void seedsHaveOneProblemWhereTheDataHaveASeedOfTheirOwn() throws IOException {
        String[] own = {SPLIT, "workers=3", "stop.rounds=3", "seed=1"};
        String[] other = {SPLIT, "workers=3", "stop.rounds=3", "seed=2"};
        assertThat(simulate("own-1", own).out()).containsPattern("workers hold \\d+ to \\d+ samples each");
        simulate("own-2", other);
        simulate("one-1", with(own, "data-seed=5"));
        simulate("one-2", with(other, "data-seed=5"));

        assertThat(optimum("own-1")).isNotEqualTo(optimum("own-2"));
        assertThat(optimum("one-1")).isEqualTo(optimum("one-2"));
        assertThat(compared("own-1", "own-2")).contains("The seed also draws the data or their split; data-seed");
        assertThat(compared("one-1", "one-2")).doesNotContain("do not minimise one function");
        assertThat(compared("own-1", "one-1"))
                .contains("These runs do not minimise one function")
                .doesNotContain("The seed also");
    }

    private double optimum(String run) throws IOException {
        return new ObjectMapper()
                .readTree(directory.resolve(run).resolve("summary.json").toFile())
                .get("optimum")
                .doubleValue();
    }

    private String compared(String one, String other) {
        return Cli.run(
                        "compare",
                        directory.resolve(one),
                        directory.resolve(other),
                        "--out",
                        directory.resolve("comparison.html"))
                .out();
    }

    /** Also of one whose process was killed, and could not complete its directory. */
    @Test
    void incidentsOutliveAnInterruption() throws IOException {
        Trial trial = Trial.of(Experiment.parse(
                "workers = 2, problem { type = quadratic, dimension = 3 }, method { type = gd }",
                "a",
                Path.of(""),
                List.of()));
        Recorder killed = new Recorder(directory, trial);
        for (long round = 0; round <= 4; round++) {
            killed.accept(new Report.Evaluated(new Row().set(Column.ROUND, round)));
        }
        killed.accept(new Report.Incident(Report.Incident.Kind.WORKER_LOST, 1, 2, "gone"));
        killed.accept(new Report.Incident(Report.Incident.Kind.JOINED, 0, 3, "after the state that was kept"));
        killed.force();

        Recorder resumed = Recorder.resume(directory, trial, 3);
        resumed.accept(new Report.Incident(Report.Incident.Kind.WORKER_RETURNED, 1, 3, "back"));
        resumed.accept(new Report.Evaluated(new Row().set(Column.ROUND, 4)));
        resumed.close("interrupted");

        assertThat(Files.readString(directory.resolve("incidents.csv")))
                .isEqualTo("round,time_s,kind,node\n2,,worker_lost,1\n3,,worker_returned,1\n");
    }
}
