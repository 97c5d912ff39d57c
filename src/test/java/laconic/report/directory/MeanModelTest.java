package laconic.report.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.OptionalDouble;
import laconic.node.Column;
import laconic.node.Row;
import laconic.objective.DenseRows;
import laconic.objective.LinearModel;
import laconic.objective.Loss;
import laconic.objective.Problem;
import laconic.objective.Regulariser;
import laconic.objective.Samples;
import org.junit.jupiter.api.Test;

/** Tests the bound on the peers' gap that is reported with their mean model. */
class MeanModelTest {

    /** f(x) = x², and peers at 1 and 2: their gaps are 1 and 4, that of their mean is 2.25. */
    @Test
    void boundsTheGapThatThePeersHave() {
        Samples one = new Samples(new DenseRows(new double[][] {{1}}), new double[1]);
        Problem square =
                Problem.of("square", List.of(new LinearModel(one, Loss.SQUARED, Regulariser.RIDGE, 0)), new double[1]);
        Row end = new Row().set(Column.GAP, 2.25).set(Column.CONSENSUS_DISTANCE, 0.25);

        MeanModel mean = MeanModel.of(end, square);

        assertThat(mean).isEqualTo(new MeanModel(0.5, OptionalDouble.of(2.5)));
        assertThat(mean.sentence())
                .isEqualTo(
                        "this is the mean of the peers' models; their own are 0.5 away from it, with a gap of at most"
                                + " 2.5 on average");
        assertThat(MeanModel.of(new Row().set(Column.GAP, 2.25), square)).isNull();
    }
}
