package laconic.experiment.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import laconic.objective.DenseRows;
import laconic.objective.Samples;
import org.junit.jupiter.api.Test;

/** Tests the mapping of a data set's labels to class indices. */
class ClassesTest {
    private static Samples labelled(double... labels) {
        double[][] rows = new double[labels.length][1];
        for (int i = 0; i < labels.length; i++) {
            rows[i][0] = i;
        }
        return new Samples(new DenseRows(rows), labels);
    }

    @Test
    void distinctLabelsBecomeTheirPositions() {
        Classes classes = Classes.of(labelled(7, -1, 3, -0.0, 0, 7), List.of());
        assertThat(classes.labels()).containsExactly(-1, 0, 3, 7);
        assertThat(classes.count()).isEqualTo(4);
        assertThat(classes.number(labelled(3, -0.0, 7)).labels()).containsExactly(2, 1, 3);
    }

    @Test
    void refusesTargetsOneClassAndUnknownLabels() {
        assertThatThrownBy(() -> Classes.of(labelled(1, 0.5), List.of()))
                .isInstanceOf(DataException.class)
                .hasMessage("label 0.5 of sample 2 is no whole number: classes are needed, not a regression's targets");
        assertThatThrownBy(() -> Classes.of(labelled(1, 1), List.of()))
                .hasMessage("the labels of the training samples are 1: 2 to 10000 classes are needed");
        assertThatThrownBy(() -> Classes.of(labelled(1, 2), List.of()).number(labelled(2, 1, 3)))
                .isInstanceOf(DataException.class)
                .hasMessage("label 3 of sample 3 is none of the classes of the training data, which are 1, 2");
    }

    @Test
    void twoClassesMayHaveAnyTwoLabels() {
        assertThat(Classes.two(labelled(2, 1, 2), List.of()).labels()).containsExactly(1, 2);
        assertThat(Classes.two(labelled(0.5, -0.0, 0), List.of()).labels()).containsExactly(0, 0.5);
        String rest =
                ": logistic needs exactly two; take type = softmax for more classes, or type = least-squares for a"
                        + " regression's targets; problem.label names the column where they are another";
        assertThatThrownBy(() -> Classes.two(labelled(3, 3), List.of()))
                .isInstanceOf(DataException.class)
                .hasMessage("the labels of the training samples are 3" + rest);
        assertThatThrownBy(() -> Classes.two(labelled(3, 1, 2), List.of()))
                .hasMessage("the labels of the training samples are 1, 2, 3" + rest);
        assertThatThrownBy(() -> Classes.two(
                        labelled(
                                IntStream.range(0, 30).mapToDouble(i -> i / 2.0).toArray()),
                        List.of()))
                .hasMessage("the labels of the training samples are 0, 0.5, 1, … 14.5 (30 in all)" + rest);
    }

    @Test
    void saysTheWordsOfTheFile() {
        assertThatThrownBy(() -> Classes.two(labelled(2, 0, 1), List.of("cat", "cow", "dog")))
                .hasMessageStartingWith("the labels of the training samples are cat, cow, dog: ");
    }

    /** Prices are integers too, but not classes. */
    @Test
    void fewNumbersAreClassesAndManyAreNot() {
        assertThat(likely(IntStream.range(0, 300).mapToDouble(i -> i % 3 * 10))).isTrue();
        assertThat(likely(IntStream.range(0, 300).mapToDouble(i -> 1 + i % 26))).isTrue();
        assertThat(likely(IntStream.range(0, 300).mapToDouble(i -> 18 + i % 60)))
                .isFalse();
        assertThat(likely(IntStream.range(0, 12).mapToDouble(i -> 100 * i))).isFalse();
        assertThat(likely(IntStream.range(0, 300).mapToDouble(i -> i % 3 / 2.0)))
                .isFalse();
        assertThat(likely(DoubleStream.of(0.5, 7.25))).isTrue();
    }

    private static boolean likely(DoubleStream labels) {
        Samples samples = labelled(labels.toArray());
        return Classes.distinct(samples, List.of()).likely(samples.size());
    }

    @Test
    void theLastSamplesAreHeldOut() {
        Holdout cut = Holdout.last(labelled(5, 6, 7, 8), 1);
        assertThat(cut.train().labels()).containsExactly(5, 6, 7);
        assertThat(cut.test().labels()).containsExactly(8);
        assertThat(cut.test().rows().dot(0, new double[] {1})).isEqualTo(3);
        assertThatThrownBy(() -> Holdout.last(labelled(5, 6), 2))
                .isInstanceOf(DataException.class)
                .hasMessage("test = 2 of 2 samples: 1 to 1 can be held out");
        assertThatThrownBy(() -> Holdout.last(labelled(5, 6), 0)).isInstanceOf(DataException.class);
    }
}
