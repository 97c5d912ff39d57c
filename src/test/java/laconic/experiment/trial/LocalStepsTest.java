package laconic.experiment.trial;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import laconic.experiment.Catalogue;
import laconic.experiment.Entry;
import laconic.experiment.Experiment;
import laconic.experiment.LocalConfig;
import laconic.experiment.MethodMaker;
import laconic.experiment.Methods;
import laconic.node.Gradients;
import laconic.node.Node;
import laconic.node.Report;
import laconic.node.WatchedGradients;
import laconic.simulator.PlainLoop;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests local steps: they replace the gradient in methods that need one a round, while SCAFFOLD takes its own. */
class LocalStepsTest {

    private static final String TEXT = """
            workers = 4, optimum = none
            problem { type = least-squares, data { type = synthetic, rows = 80, features = 8 }, batch = 5 }
            method { type = ef-sgd, up { type = top-k, k = 2 } }
            stop { rounds = 30 }
            """;

    /** The most gradients that a node asks for over one mini-batch. */
    private static final class RequestCounter {

        private final AtomicInteger most = new AtomicInteger();

        Gradients counting(Gradients source) {
            return new WatchedGradients(source) {

                private int asked;
                private int at;

                @Override
                public void begin(long round) {
                    asked = 0;
                    source.begin(round);
                }

                @Override
                public void batch(int h) {
                    asked = h == at ? asked : 0;
                    at = h;
                    source.batch(h);
                }

                @Override
                public boolean gradient(double[] x, double[] into) {
                    most.accumulateAndGet(++asked, Math::max);
                    return source.gradient(x, into);
                }
            };
        }
    }

    static Stream<Entry<MethodMaker>> methods() {
        return Methods.ENTRIES.stream();
    }

    @ParameterizedTest
    @MethodSource("methods")
    void suitMethodsThatAskOnce(Entry<MethodMaker> method) {
        RequestCounter requestCounter = new RequestCounter();
        run(trial(Catalogue.exampleOverrides(method.name())), requestCounter);

        boolean needsGradients = List.of("agd", "scaffnew", "beer", "motef").contains(method.name());
        assertThat(requestCounter.most).hasPositiveValue();
        assertThat(LocalConfig.suits(method)).isEqualTo(requestCounter.most.get() == 1 && !needsGradients);
    }

    /** With one local step and no other step size a method is itself, here to the bit. */
    @Test
    void oneStepIsTheGradientTimesItsSize() {
        double[] local = run(trial(List.of("local={ steps = 1, step = 0.05 }")), new RequestCounter());

        assertThat(local).isEqualTo(run(trial(List.of("method.step=0.05")), new RequestCounter()));
    }

    /** A step of 0.1 is usual for gradients. With momentum 0.9 it adds up to 1, and Adam's is no share of the way. */
    @Test
    void aMethodThatHardlyFollowsThemIsReported() {
        String local = "local={ steps = 8, step = 0.05 }";

        assertThat(trial(List.of(local, "method={ type = gd, step = 0.1 }")).warnings())
                .containsExactly(
                        "method.step = 0.1 applies only 10 % of the displacement of the local steps. Leave it out: its default of 1 applies all of it.");
        assertThat(trial(List.of(local)).warnings()).isEmpty();
        assertThat(trial(List.of("method={ type = gd, step = 0.1 }")).warnings())
                .isEmpty();
        assertThat(trial(List.of(local, "method={ type = gd, step = 0.1, momentum = 0.9 }"))
                        .warnings())
                .isEmpty();
        assertThat(trial(List.of(local, "method={ type = gd, step = 0.1, second-momentum = 0.99 }"))
                        .warnings())
                .isEmpty();
    }

    /** Four workers have 80 samples, and a gradient takes five. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0.25  | method.step=0.05",
                "2     | local={ steps = 8, step = 0.05 }",
                "2     | local={ steps = 8, step = 0.05 }; method={ type = scaffold }",
                "1     | method={ type = scaffnew, step = 0.05, sync-probability = 0.25 }",
                "0.125 | mode={ type = asynchronous, buffer = 2 }"
            })
    void epochsCountEveryStep(double epochs, String overrides) {
        assertThat(trial(List.of(overrides.split("; *"))).epochsPerRound()).hasValue(epochs);
    }

    private static Trial trial(List<String> overrides) {
        return Trial.of(Experiment.parse(TEXT, "local", Path.of(""), overrides));
    }

    /** The model that a plain loop ends with. */
    private static double[] run(Trial trial, RequestCounter requestCounter) {
        List<Report> reports = new ArrayList<>();
        List<Node> nodes = IntStream.rangeClosed(0, trial.n())
                .mapToObj(i -> trial.start(i, 0, false, requestCounter::counting))
                .toList();
        new PlainLoop(nodes, reports::add).run();
        return ((Report.Finished) reports.get(reports.size() - 1)).model();
    }
}
