package laconic.experiment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.nio.file.Path;
import java.util.List;
import laconic.experiment.trial.Trial;
import laconic.node.Report;
import laconic.simulator.Simulation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the server-side momentum of the method double-squeeze. */
class OuterMomentumTest {

    private static final String TEXT = """
            workers = 4, optimum = none, stop.rounds = 30, precision.wire = float64
            problem { type = least-squares, data { type = synthetic, rows = 80, features = 8 }, batch = 5 }
            method { type = double-squeeze, step = 0.05, up.type = identity, down.type = identity }
            """;

    private static Experiment experiment(String... overrides) {
        return Experiment.parse(TEXT, "momentum", Path.of(""), List.of(overrides));
    }

    private static double[] model(String... overrides) {
        Trial trial = Trial.of(experiment(overrides));
        double[][] model = {null};
        Simulation.of(trial).run(trial, report -> {
            if (report instanceof Report.Finished end) {
                model[0] = end.model();
            }
        });
        return model[0];
    }

    /** OptimiserTest holds sgd to the numbers of torch.optim.SGD. */
    @ParameterizedTest
    @ValueSource(strings = {"method.nesterov=false", "method.nesterov=true"})
    void withoutCompressionItIsSgd(String form) {
        String momentum = "method.momentum=0.7";
        double[] sgd = model("method.type=sgd", "method.up=null", "method.down=null", momentum, form);
        assertThat(model(momentum, form)).containsExactly(sgd, within(1e-12)).isNotEqualTo(model());
        assertThat(model(momentum, form, "slices=4")).containsExactly(sgd, within(1e-12));
    }

    @Test
    void membersOfEarlierReleasesCanReadARunWithoutIt() {
        assertThat(Trial.of(experiment()).experiment().text()).doesNotContain("momentum =", "nesterov");
    }

    @Test
    void cautionAboutASmallStepCountsMomentumOnlyIfThereIsSome() {
        String local = "local={ steps = 4, step = 0.01 }";
        assertThat(LocalConfig.caution(experiment(local).settings())).contains("applies only 5 %");
        assertThat(LocalConfig.caution(experiment(local, "method.momentum=0.95").settings()))
                .isNull();
    }

    @Test
    void nesterovNeedsMomentum() {
        assertThatThrownBy(() -> model("method.nesterov=true")).hasMessageContaining("contradicts momentum = 0");
    }
}
