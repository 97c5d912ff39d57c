package laconic.experiment.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import laconic.objective.DenseRows;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the reader of NumPy files. {@code reference.py} beside the files defines their contents. */
class NpzTest {
    private static final Path KINDS = Path.of("src", "test", "resources", "data", "kinds.npz");

    @TempDir
    private Path directory;

    private static double[][] features(String array, String labels) {
        return ((DenseRows) Npz.read(KINDS, array, labels, null).samples().rows()).values();
    }

    @ParameterizedTest
    @ValueSource(strings = {"f2", "f4", "f8", "i1", "i2", "i4", "i8", "u1", "u2", "u4", "u8", "big-endian", "fortran"})
    void everyKindOfArrayHasTheSameNumbers(String kind) {
        assertThat(features(kind, "numbers")).isDeepEqualTo(new double[][] {
            {0, 1, 2, 3, 4, 5}, {6, 7, 8, 9, 10, 11}, {12, 13, 14, 15, 16, 17}, {18, 19, 20, 21, 22, 23}
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"halves", "longs"})
    void numbersAreRoundedAsNumPyRoundsThem(String array) {
        assertThat(features(array, "two")).isDeepEqualTo(features(array + "-f8", "two"));
    }

    @ParameterizedTest
    @CsvSource({
        "numbers, 2 0 2 1, ''",
        "one-hot, 2 0 2 1, ''",
        "digits,  2 0 2 1, ''",
        "words,   1 0 1 2, lily rosé 数",
        "bytes,   1 0 1 2, lily rosé 数"
    })
    void labelsAreNumbersWordsOrAOneAmongZeros(String array, String labels, String words) {
        SampleFile data = Npz.read(KINDS, "f8", array, null);
        assertThat(data.samples().labels())
                .containsExactly(Arrays.stream(labels.split(" "))
                        .mapToDouble(Double::parseDouble)
                        .toArray());
        assertThat(String.join(" ", data.words())).isEqualTo(words);
        assertThat(Npz.read(KINDS, "f8", array, data).samples().labels())
                .isEqualTo(data.samples().labels());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            objects | numbers | array objects is of type O, Python objects; objects.astype(float) makes numbers, .astype(str) labels in words
            f8      | two     | array two has 2 rows, and f8 4; one label for each sample is needed
            f8      | i4      | array i4 has 6 columns; labels have one, or in each row a single 1 and else zeros, which i4[0] has not
            """)
    void whatCannotBeMeantIsRefused(String features, String labels, String why) {
        assertThatThrownBy(() -> Npz.read(KINDS, features, labels, null))
                .isInstanceOf(DataException.class)
                .hasMessage(KINDS + ": " + why);
    }

    /** Arrays by name and shape; of four rows for training, of three for tests. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            X 4,2; y 4                                                | X            | y            | X           | y
            arr_0 4,1; arr_1 4                                        | arr_0        | arr_1        | arr_0       | arr_1
            y 4,1; x 4                                                | x            | y            | x           | y
            a 4; labels 4                                             | a            | labels       | a           | labels
            data 4,2; target 4; target_names 2; n                     | data         | target       | data        | target
            X 4,2; y 4; ids 4                                         | X            | y            | X           | y
            y_test 3; x_test 3,2; y_train 4; x_train 4,2              | x_train      | y_train      | x_test      | y_test
            x_train 4,2; y_train 4,3; x_test 4,2; y_test 4,3          | x_train      | y_train      | x_test      | y_test
            train_images 4,2,2; train_labels 4,1; val_images 3,2,2; val_labels 3,1; test_images 3,2,2; test_labels 3,1 \
                                                                      | train_images | train_labels | test_images | test_labels
            X 4,2; y 4; X_val 3,2; y_val 3                            | X            | y            | X_val       | y_val
            latest 4,2; x 4                                           | latest       | x            | latest      | x
            """)
    void namesSayWhichArraysAreMeant(String arrays, String x, String y, String testX, String testY) throws IOException {
        Path file = directory.resolve("arrays");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
            for (String array : arrays.split("; ")) {
                String name = array.replaceFirst(" .*", "");
                String shape = array.substring(name.length()).strip();
                write(zip, name, "{'shape':(" + shape + "),'fortran_order':False,'descr':'|u1'}", 48);
            }
        }
        SampleFile train = Npz.read(file, null, null, null);
        assertThat(train.format() + ", " + train.labels()).isEqualTo(".npz, features in array " + x + ", array " + y);
        SampleFile test = Npz.read(file, null, null, train);
        assertThat(test.format() + ", " + test.labels())
                .isEqualTo(".npz, features in array " + testX + ", array " + testY);
    }

    /** Headers of other programs than NumPy, and of older ones. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'descr': '|u1', 'fortran_order': False, 'shape': (3, 2), }   ",
                "{'shape':(3,2),'fortran_order':False,'descr':'u1'}",
                "{\"descr\": \"|u1\", \"fortran_order\": False, \"shape\": (3L, 2L)}"
            })
    void headersMayBeWrittenOtherwise(String header) throws IOException {
        Path file = archive(header, "{'shape':(3,),'fortran_order':False,'descr':'|u1'}", 6, 3);
        assertThat(((DenseRows) Npz.read(file, null, null, null).samples().rows()).values())
                .isDeepEqualTo(new double[][] {{1, 0}, {0, 1}, {0, 0}});
    }

    /** Arrays of 48 and 24 bytes whose headers say something else. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            (0, 2)                       | (0,)          | none can be the features
            (2000000000, 2)              | (2000000000,) | is shorter than it says
            (3000000000, 2)              | (3000000000,) | an array of more than 2^31 - 1 rows or columns
            (3, 99999999999)             | (3,)          | an array of more than 2^31 - 1 rows or columns
            (3, 4294967296, 4294967296)  | (3,)          | an array of more than 2^31 - 1 rows or columns
            """)
    void archivesThatSayTooMuchAreRefused(String x, String y, String why) throws IOException {
        Path file = archive(
                "{'descr': '<f8', 'fortran_order': False, 'shape': " + x + ", }",
                "{'descr': '<i8', 'fortran_order': False, 'shape': " + y + ", }",
                48,
                24);
        assertThatThrownBy(() -> SampleFiles.read(file, null))
                .isInstanceOf(DataException.class)
                .hasMessageContaining(why);
    }

    private Path archive(String x, String y, int sizeOfX, int sizeOfY) throws IOException {
        Path file = directory.resolve("arrays");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
            write(zip, "X", x, sizeOfX);
            write(zip, "y", y, sizeOfY);
        }
        return file;
    }

    /** An array of bytes of which every third is 1, the others 0. */
    private static void write(ZipOutputStream zip, String name, String header, int size) throws IOException {
        zip.putNextEntry(new ZipEntry(name + ".npy"));
        zip.write(
                ("\u0093NUMPY\u0001\0" + (char) header.length() + "\0" + header).getBytes(StandardCharsets.ISO_8859_1));
        byte[] bytes = new byte[size];
        for (int i = 0; i < size; i += 3) {
            bytes[i] = 1;
        }
        zip.write(bytes);
        zip.closeEntry();
    }

    @Test
    void whatIsMissingIsReportedBesideWhatIsThere() throws IOException {
        Path arrays = Path.of("src", "test", "resources", "data", "arrays.npz");
        assertThatThrownBy(() -> SampleFiles.read(arrays, "z"))
                .hasMessage(arrays
                        + " holds the arrays [X (120 × 6), y (120 × 1)]: none is called z; an array X of features"
                        + " and an array y of a label for each of its rows are needed, as numpy.savez(file, X=…, y=…)"
                        + " writes them");
        Path sparse = directory.resolve("sparse");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(sparse))) {
            for (String name : new String[] {"data", "indices", "indptr"}) {
                write(zip, name, "{'shape':(3,),'fortran_order':False,'descr':'|u1'}", 3);
            }
        }
        assertThatThrownBy(() -> SampleFiles.read(sparse, null))
                .hasMessageEndingWith(" holds a sparse matrix of SciPy, without labels;"
                        + " sklearn.datasets.dump_svmlight_file(X, y, file) keeps both");
    }
}
