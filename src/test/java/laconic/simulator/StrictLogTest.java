package laconic.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.node.GlobalSnapshot;
import laconic.node.Odds;
import laconic.node.Report;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the server logs a round's result instead of its uplinks when those are larger than its state. */
class StrictLogTest {

    private static final int ROUNDS = 60;

    private static Trial trial(String method, String more) {
        String text = "workers = 16, durability.mode = strict, evaluate.every = 100, optimum = none, stop.rounds = "
                + ROUNDS + "\nproblem { type = mean-estimation, dimension = 2000 }\nnetwork.latency = 10ms\nmethod { "
                + method + " }\n" + more;
        return Trial.of(Experiment.parse(text, "test", Path.of(""), List.of()));
    }

    private static String digest(Trial trial) {
        List<Report> reports = new ArrayList<>();
        Simulation.of(trial).run(trial, reports::add);
        return ((Report.Finished) reports.get(reports.size() - 1)).digest();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "type = gd, step = 0.1",
                "type = double-squeeze, step = 0.1, up.type = identity, down.type = identity"
            })
    void mostRoundsWriteNoWholeState(String method) {
        Trial trial = trial(method, "").withCheckpoints();
        List<GlobalSnapshot> states = new ArrayList<>();

        new Network(1_000_000, 1e9, 1e9, 0, 0, 1, new Odds(0, 0, 0, 0, 0))
                .simulator(trial.n(), List.of(), 1, trial, report -> {})
                .onSnapshot(states::add)
                .run();

        assertThat(states).hasSizeBetween(2, ROUNDS / 2 + 1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "type = gd, step = 0.1, momentum = 0.5",
                "type = double-squeeze, step = 0.1, up.type = identity, down.type = scaled-sign"
            })
    void aNewServerContinuesWithTheSameBits(String method) {
        String expected = digest(trial(method, ""));
        for (int millis = 200; millis < 300; millis += 20) {
            for (String range : List.of("", "range = 300")) {
                boolean same = range.isEmpty() || !method.contains("sign");
                String crash = "\nfaults.crash = [{ node = server, at = " + millis + "ms, back = 2s }]";

                assertThat(digest(trial(method, range + crash)))
                        .isEqualTo(same ? expected : digest(trial(method, range)));
            }
        }
    }
}
