package laconic.experiment.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import laconic.objective.DenseRows;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the format and contents of a data file are detected. */
class SampleFileTest {

    @TempDir
    private Path directory;

    private Path file(String text) throws IOException {
        return Files.writeString(
                directory.resolve("data"), text.replace("\\n", "\n").replace("\\t", "\t"));
    }

    /** The same two samples, (1, 2.5) with label 0 and (3, 4) with label 7. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            1,2.5,0\\n3,4,7\\n               |         | CSV without a header | column 3
            \uFEFF1,2.5,0\\r\\n3,4,7             |         | CSV without a header | column 3
            a,b,c\\n1,2.5,0\\n\\n3,4,7\\n     |         | CSV with a header    | column c
            Label,a,b\\n0,1,2.5\\n7,3,4\\n    |         | CSV with a header    | column Label
            a,c,b\\n1,0,2.5\\n3,7,4\\n        | c       | CSV with a header    | column c
            a,c,b\\n1,0,2.5\\n3,7,4\\n        | 2       | CSV with a header    | column c
            0,1,2\\n1,2.5,0\\n3,4,7\\n        |         | CSV with a header    | column 2
            "",a,b,c\\n5,1,2.5,0\\n6,3,4,7\\n |         | CSV with a header    | column c
            2,two,words\\n1,2.5,0\\n3,4,7\\n  |         | CSV with a header    | column words
            2,2,no,yes\\n1,2.5,0\\n3,4,7\\n   |         | CSV with a header    | column 3
            # label,a,b\\n0,1,2.5\\n7,3,4\\n  |         | CSV with a header    | column label
            # x\\n1;2,5;0\\n3;4,0;7\\n        |         | CSV without a header | column 3
            a;b;c\\n1,0;2,5;0,0\\n3,0;4,0;7,0 |   | CSV with a header    | column c
            a\\tb\\tc\\n1\\t2.5\\t0\\n3\\t4\\t7 |       | TSV with a header    | column c
            a,b,c\\nTrue,2.5,0\\n3,4,7        |         | CSV with a header    | column c
            """)
    void tables(String text, String label, String format, String labels) throws IOException {
        SampleFile data = SampleFiles.read(file(text.replace("\\r", "\r")), label);

        assertThat(((DenseRows) data.samples().rows()).values()).isDeepEqualTo(new double[][] {{1, 2.5}, {3, 4}});
        assertThat(data.samples().labels()).containsExactly(0, 7);
        assertThat(data.format()).isEqualTo(format);
        assertThat(data.labels()).isEqualTo(labels);
    }

    /** UCI's irises have no header, and words as labels. */
    @Test
    void wordsAreNumberedInTheirOrder() throws IOException {
        SampleFile data = SampleFiles.read(file("5.1,3.5,setosa\\n6,3,virginica\\n7,3.2,setosa"), null);
        assertThat(data.words()).containsExactly("setosa", "virginica");
        assertThat(data.samples().labels()).containsExactly(0, 1, 0);

        assertThat(SampleFiles.more(data, file("6,3,virginica"), null).samples().labels())
                .containsExactly(1);
        assertThatThrownBy(() -> SampleFiles.more(data, file("6,3,rose"), null))
                .hasMessageEndingWith(
                        "line 1, column 3: 'rose' is none of the labels of the training data, [setosa, virginica]");
    }

    /** A test set in which the first feature never occurs tells nothing about where indices begin. */
    @Test
    void aTestFileCountsFeaturesAsTheTrainingDataDo() throws IOException {
        SampleFile data = SampleFiles.read(file("1 0:5 2:7"), null);
        assertThat(data.format()).isEqualTo("LIBSVM, indices from 0");
        assertThat(data.samples().rows().dot(0, new double[] {1, 0, 10})).isEqualTo(75);

        assertThat(SampleFiles.more(data, file("1 2:3"), null).samples().rows().dot(0, new double[] {0, 1, 10}))
                .isEqualTo(30);
        assertThatThrownBy(() -> SampleFiles.more(data, file("1 3:1"), null))
                .hasMessageEndingWith(
                        " has indices from 3 to 3; those of the training data are 0 to 2, so that these may"
                                + " begin with 1: both must begin with the same");
        SampleFile ones = SampleFiles.read(file("1 1:5 2:7"), null);
        assertThatThrownBy(() -> SampleFiles.more(ones, file("1 0:1"), null))
                .hasMessageEndingWith(
                        "line 1: index '0' is no whole number from 1, with which those of the training data begin");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a,b\\n1,2\\n3           | ', line 3: 1 cell; the lines before have 2'
            a,b,c\\n1,2,3\\n1,,3    | ', line 3, column b: '''' is no value, as 1 of 2 cells in this column; missing = leave-out leaves such samples out, leave-out = [b] leaves the column out'
            1,2,3\\n1,x,3           | ', line 2, column 2: ''x'' is no finite number, as other cells in this column are; leave-out = [2] leaves the column out, words = [2] makes each different cell a feature'
            1,2,3\\n1,1e999,3       | ', line 2, column 2: ''1e999'' is no finite number'
            a,b,c\\n1,2,x\\n1,2,    | ', line 3, column c: '''' is no value, as 1 of 2 cells in this column; missing = leave-out leaves such samples out'
            a,b,c                  | ' has one line, and no number in it: samples are needed'
            a,y,y\\n1,2,x           | ' has two columns that are called y; a column''s number says which'
            """)
    void whatIsWrongIsNamed(String text, String message) throws IOException {
        Path file = file(text);
        assertThatThrownBy(() -> SampleFiles.read(file, null))
                .isInstanceOf(DataException.class)
                .hasMessage(file + message);
    }

    /** Spreadsheets write separators where there is nothing, blank rows, and Unicode as UTF-16. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "a,y,\\n1,5,\\n2,6,",
                "a,y\\n1,5,\\n2,6,",
                "a,y\\n,\\n1,5\\n  \\n2,6\\n,",
                "\uFEFFa,y\\n1,5\\n2,6"
            })
    void spreadsheetsAddNothing(String text) throws IOException {
        Path file = directory.resolve("sheet.csv");
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16)) {
            String plain = text.replace("\\n", "\n");
            Files.writeString(file, charset == StandardCharsets.UTF_16 ? plain.replace("\uFEFF", "") : plain, charset);
            SampleFile data = SampleFiles.read(file, null);
            assertThat(data.features()).containsExactly("a");
            assertThat(data.samples().labels()).containsExactly(5, 6);
        }
    }

    @Test
    void aTestFileHasTheSameColumns() throws IOException {
        SampleFile data = SampleFiles.read(file("a,b,y\\n1,2,3"), null);

        assertThat(((DenseRows) SampleFiles.more(data, file("b,y,a\\n1,2,3"), null)
                                .samples()
                                .rows())
                        .values())
                .isDeepEqualTo(new double[][] {{3, 1}});
        assertThatThrownBy(() -> SampleFiles.more(data, file("a,y\\n1,2"), null))
                .hasMessageEndingWith(" has no column b, which the training data have; its columns are a, y");
        assertThatThrownBy(() -> SampleFiles.more(data, file("1,2"), null))
                .hasMessageEndingWith(" has 2 columns; 3 are needed, as in the training data");
        assertThatThrownBy(() -> SampleFiles.read(file("1 1:2"), "y"))
                .hasMessageEndingWith(" has no column y: the labels of LIBSVM's format begin the lines");
    }
}
