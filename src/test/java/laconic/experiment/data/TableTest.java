package laconic.experiment.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import laconic.experiment.data.ReadOptions.Decimal;
import laconic.experiment.data.ReadOptions.Missing;
import laconic.objective.DenseRows;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the reader of CSV-like tables as spreadsheets, R, pandas and people write them. */
class TableTest {

    @TempDir
    private Path directory;

    private Path file(String text) throws IOException {
        return Files.writeString(
                directory.resolve("table"), text.replace("\\n", "\n").replace("\\t", "\t"));
    }

    private static double[][] rows(SampleFile data) {
        return ((DenseRows) data.samples().rows()).values();
    }

    private static ReadOptions reading(Boolean header, List<String> leaveOut, List<String> words, Missing missing) {
        return new ReadOptions(null, null, header, leaveOut, words, missing, null, null);
    }

    /** The same two samples, (1.5, 2) with label 3 and (2.5, 4) with label 1234. */
    @ParameterizedTest
    @CsvSource(delimiter = '!', quoteCharacter = '`', textBlock = """
            a,b,c\\n1.5,2,3\\n2.5,4,1234
            sep=;\\na;b;c\\n1.5;2;3\\n2.5;4;1234
            a;b;c\\n1,5;2;3\\n2,5;4;1.234
            a\\tb\\tc\\n1,5\\t2\\t3\\n2,5\\t4\\t1.234,0
            a|b|c\\n1.5|2|3\\n2.5|4|1234
            "a, old",b,c\\n1.5,2,3\\n"2.5","4","1,234"
            "a; old",b,c\\n1.5,2,3\\n2.5,4,1234
            "a\\n(cm)",b,c\\n1.5,2,3\\n2.5,4,1234
            "a" , "b", c\\n"1.5" , "2", 3\\n2.5, 4, 1234
            a b c\\n  1.5   2 3\\n2.5 4 1.234e+03
            # a b c\\n1.5 2 3\\n2.5 4 1234
            1,5 2 3\\n2,5 4 1234
            a;b;c\\n1,5;2;3\\n2,5;4;1 234
            a;b;c\\n1,5;2;3\\n2,5;4;1'234,00
            a,b,c,\\n1.5,2,3,\\n2.5,4,1234
            # made by hand\\na,b,c\\n1.5,2,3\\n2.5,4,1234
            """)
    void separatorsAndNumbers(String text) throws IOException {
        SampleFile data = SampleFiles.read(file(text), null);

        assertThat(rows(data)).isDeepEqualTo(new double[][] {{1.5, 2}, {2.5, 4}});
        assertThat(data.samples().labels()).containsExactly(3, 1234);
    }

    /** Which is no guess from one cell: an empty one says nothing, names of years are followed by other numbers. */
    @ParameterizedTest
    @CsvSource(delimiter = '!', quoteCharacter = '`', textBlock = """
            a,b\\n1,2\\n3,4                                       ! line 1
            1,2\\n3,4\\n5,6                                       ! none
            0,1,2\\n5.5,red,1\\n6.5,blue,0\\n5.5,red,0              ! line 1
            2019,2020,2021\\n5,3,9\\n7,1,2                        ! line 1
            country,2019,2020,y\\nAD,5,3,9\\nBE,7,1,2\\nAD,7,1,2   ! line 1
            odour,shape\\nfoul,flat\\nnone,bell\\nfoul,flat        ! line 1
            foul,flat\\nnone,bell\\nfoul,flat                     ! none
            5.1,setosa\\n4.9,setosa\\n7,virginica                 ! none
            """)
    void headers(String text, String header) throws IOException {
        assertThat(SampleFiles.read(file(text), null).understood()).containsEntry("header", header);
    }

    @Test
    void aLineThatMayBeBothMustBeSaid() throws IOException {
        Path file = file("x,2,5\\n1,2,3\\n4,5,6");
        assertThatThrownBy(() -> SampleFiles.read(file, null))
                .hasMessage(
                        file + ", line 1: 'x, 2, 5' may be a header or a sample; header = true or false says which");
        assertThat(rows(SampleFile.of(file, reading(true, null, List.of(), Missing.REFUSE))))
                .isDeepEqualTo(new double[][] {{1, 2}, {4, 5}});
    }

    @ParameterizedTest
    @CsvSource(delimiter = '!', quoteCharacter = '`', textBlock = """
            ,a,y\\n7,1,2\\n3,3,4                              ! 1 (names of rows)
            Unnamed: 0,a,y\\n7,1,2\\n3,3,4                    ! Unnamed: 0 (names of rows)
            "a" "y"\\n"Ann" 1 2\\n"Bob" 3 4                   ! 1 (names of rows)
            rownames,a,y\\nAnn,1,2\\nBob,3,4                   ! rownames (names the rows)
            Id,a,y\\n1,1,2\\n2,3,4\\n3,1,2\\n4,3,4\\n5,3,4       ! Id (numbers the rows)
            1,1,2\\n2,3,4\\n3,1,2\\n4,3,4\\n5,3,4               ! 1 (numbers the rows)
            a,y,\\n1,2,\\n3,4,                                ! 3 (empty)
            """)
    void namesAndNumbersOfRowsAreNoFeatures(String text, String leftOut) throws IOException {
        SampleFile data = SampleFiles.read(file(text), null);

        assertThat(data.understood()).containsEntry("left out", leftOut);
        assertThat(rows(data)[0]).containsExactly(1);
        assertThat(rows(data)[1]).containsExactly(3);
    }

    /** Time in a series counts as well as row numbers do, and an empty list keeps it. */
    @Test
    void columnsThatCountMayBeKept() throws IOException {
        Path file = file("0,5,2\\n1,3,4\\n2,1,2\\n3,3,4\\n4,3,4");

        assertThat(rows(SampleFiles.read(file, null))[1]).containsExactly(3);
        assertThat(rows(SampleFile.of(file, reading(null, List.of(), List.of(), Missing.REFUSE)))[1])
                .containsExactly(1, 3);
        assertThat(rows(SampleFiles.read(file("0,5\\n1,3\\n2,1\\n3,3\\n4,3"), null))[1])
                .as("the only feature")
                .containsExactly(1);
    }

    @ParameterizedTest
    @CsvSource({
        "'y,a,label', label, by its name",
        "'class,Target,b', Target, by its name",
        "'a,b,c', c, the last column",
        "'a,Y,b', Y, by its name"
    })
    void usualNamesOfLabelsHaveAnOrder(String names, String label, String why) throws IOException {
        assertThat(SampleFiles.read(file(names + "\\n1,2,3\\n3,2,1"), null).understood())
                .containsEntry("label", label + ", " + why);
    }

    /** As pandas.get_dummies has them: a feature a word, in the order of the words. */
    @Test
    void columnsOfWordsBecomeFeatures() throws IOException {
        SampleFile data = SampleFiles.read(file("colour,size,y\\nred,5,1\\nblue,6,2\\nred,7,3\\n"), null);

        assertThat(rows(data)).isDeepEqualTo(new double[][] {{0, 1, 5}, {1, 0, 6}, {0, 1, 7}});
        assertThat(data.features()).containsExactly("colour = blue", "colour = red", "size");
        SampleFile test = SampleFiles.more(data, file("y,colour,size\\n4,green,1\\n5,red,2"), null);
        assertThat(rows(test)).isDeepEqualTo(new double[][] {{0, 0, 1}, {0, 1, 2}});
        assertThat(test.understood())
                .containsEntry(
                        SampleFile.UNKNOWN, "1 cells have words that the training data lack, and count for nothing");
    }

    /** Few samples say little of themselves, so that a test file is read as the training data were. */
    @Test
    void aTestFileOfOneLine() throws IOException {
        SampleFile data = SampleFiles.read(file("size,2020,y\\n5,1,a\\n6,2,b\\n7,3,a\\n"), null);

        assertThat(rows(SampleFiles.more(data, file("size,2020,y\\n4,4,b"), null)))
                .isDeepEqualTo(new double[][] {{4, 4}});
        assertThat(rows(SampleFiles.more(data, file("4,4,b"), null))).isDeepEqualTo(new double[][] {{4, 4}});
        assertThatThrownBy(() -> SampleFiles.more(data, file("size,2020,y\\nlarge,4,b"), null))
                .hasMessageContaining(
                        "line 2, column size: 'large' is no finite number, as the training data have here");
    }

    @Test
    void dashesAndNoneMayBeWords() throws IOException {
        assertThat(SampleFiles.read(file("a,y\\n1,None\\n2,-\\n3,None"), null).words())
                .containsExactly("-", "None");
    }

    @Test
    void whatIsSpecifiedForATableIsNotIgnoredElsewhere() throws IOException {
        Path file = file("1 1:2\\n-1 1:3");
        assertThatThrownBy(() -> SampleFile.of(file, reading(null, List.of("2"), List.of(), Missing.REFUSE)))
                .hasMessage(file + " is no table: only label and features can be said of it");
    }

    /** A date and a time look like a label and a pair of LIBSVM's format. */
    @Test
    void timesAreNoPairs() throws IOException {
        SampleFile data =
                SampleFiles.read(file("when\\ta\\ty\\n2020-01-01 12:30\\t1\\t2\\n2020-01-01 12:30\\t3\\t4"), null);
        assertThat(rows(data)).isDeepEqualTo(new double[][] {{1, 1}, {1, 3}});
    }

    @Test
    void numbersMayBeWords() throws IOException {
        Path file = file("children,y\\n0,1\\n3+,2\\n0,3\\n");

        assertThatThrownBy(() -> SampleFiles.read(file, null))
                .hasMessageContaining(", line 3, column children: '3+' is no finite number");
        assertThat(rows(SampleFile.of(file, reading(null, null, List.of("children"), Missing.REFUSE))))
                .isDeepEqualTo(new double[][] {{1, 0}, {0, 1}, {1, 0}});
    }

    @Test
    void namesOfPeopleAreNoFeatures() throws IOException {
        Path file = file("name,born,age,y\\nAnn,3 May,5,1\\nBob,4 June,6,2\\nCy,5 June,7,3");

        assertThatThrownBy(() -> SampleFiles.read(file, null))
                .hasMessage(file
                        + ", line 2, column name: 'Ann' is no number, and this column has too many different words to"
                        + " make each a feature; leave-out = [name, born] leaves all columns of this kind out");
        assertThat(rows(SampleFile.of(file, reading(null, List.of("name", "2"), List.of(), Missing.REFUSE))))
                .isDeepEqualTo(new double[][] {{5}, {6}, {7}});
    }

    @ParameterizedTest
    @CsvSource({"''", "NA", "?", "nan", "NULL", "#N/A", "None", "-"})
    void missingNumbers(String gap) throws IOException {
        Path file = file("a,b,y\\n" + gap + ",2,3\\n4,5,6\\n7,8,9");

        assertThatThrownBy(() -> SampleFiles.read(file, null))
                .hasMessageStartingWith(file + ", line 2, column a: '" + gap + "' is no value, as 1 of 3 cells");
        SampleFile rest = SampleFile.of(file, reading(null, null, List.of(), Missing.LEAVE_OUT));
        assertThat(rows(rest)).isDeepEqualTo(new double[][] {{4, 5}, {7, 8}});
        assertThat(rest.samples().labels()).containsExactly(6, 9);
        assertThat(rest.understood()).containsEntry("missing", "1 samples lack a value and are left out");
    }

    /** NA is North America, too. */
    @Test
    void missingWordsAreWordsWhereThatIsSaid() throws IOException {
        Path file = file("sales,region\\n1,NA\\n2,EU\\n3,NA");

        assertThatThrownBy(() -> SampleFiles.read(file, null))
                .hasMessageContaining("line 2, column region: 'NA' is no value");
        assertThat(SampleFile.of(file, reading(null, null, List.of(), Missing.WORD))
                        .words())
                .containsExactly("EU", "NA");
    }

    /** A table has no comments: colours begin with the same character. */
    @Test
    void rowsMayBeginWithAHash() throws IOException {
        SampleFile data = SampleFiles.read(file("#f00,1,5\\n#0f0,2,6\\n#f00,3,7"), null);
        assertThat(rows(data)).isDeepEqualTo(new double[][] {{0, 1, 1}, {1, 0, 2}, {0, 1, 3}});
    }

    @ParameterizedTest
    @CsvSource(delimiter = '!', quoteCharacter = '`', textBlock = """
            rooms,area,price\\n,m2,EUR\\n3,54,181.5     ! `, line 2, column area: 'm2' is no number`
            """)
    void linesAboveTheHeader(String text, String message) throws IOException {
        Path file = file(text);
        assertThatThrownBy(() -> SampleFiles.read(file, null))
                .hasMessageStartingWith(file + message)
                .hasMessageContaining("; the header must be right above the samples");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Houses\nrooms,area,price\n",
                "Houses,,\n,,\nrooms,area,price\n",
                "Houses, 2024\nSource: ours,,\n\nrooms,area,price\n",
                ",Houses,\r\nrooms,area,price\r\n",
                "Houses,,\n"
            })
    void aTitleIsSkippedAndMentioned(String top) throws IOException {
        SampleFile data = SampleFiles.read(file(top + "3,54,181.5\n2,41,99.5\n4,80,250.25\n"), null);

        assertThat(rows(data)).isDeepEqualTo(new double[][] {{3, 54}, {2, 41}, {4, 80}});
        assertThat(data.understood().get("title")).startsWith("'Houses").endsWith(" is skipped");
    }

    /** A word that is written in two ways, and a number that is not written as one. */
    @ParameterizedTest
    @CsvSource(delimiter = '!', quoteCharacter = '`', textBlock = """
            a,s\\n1,Yes\\n2,no\\n3,yes\\n4,no               ! `, line 4, column s: 'yes' is 'Yes' in other lines`
            city,y\\nRome,1\\nOslo,2\\nOslo.,3\\nRome,4      ! `, line 4, column city: 'Oslo.' is 'Oslo' in other lines`
            a,price\\n1,$45\\n2,$50\\n3,$61                ! `, line 2, column price: '$45' is no number`
            share,y\\n5 %,4\\n6 %,5\\n7 %,6\\n7 %,7         ! `, line 2, column share: '5 %' is no number`
            a,price\\n1,45\\n2,about 50\\n3,61              ! `, line 3, column price: 'about 50' is no number, as other labels are`
            """)
    void whatIsMeantOtherwiseIsNoNewWord(String text, String message) throws IOException {
        Path file = file(text);
        assertThatThrownBy(() -> SampleFiles.read(file, null)).hasMessageStartingWith(file + message);
        String column = message.replaceAll(".*column (\\w+):.*", "$1");
        SampleFile asWritten = SampleFile.of(file, reading(null, null, List.of(column), Missing.REFUSE));
        assertThat(Math.max(asWritten.words().size(), asWritten.samples().rows().dimension()))
                .as("each spelling is a word of its own")
                .isEqualTo(3);
    }

    /** Which pictures of handwriting have. */
    @Test
    void singleLettersAreDifferentInEitherCase() throws IOException {
        assertThat(SampleFiles.read(file("1,a\\n2,A\\n3,a\\n4,A"), null).words())
                .containsExactly("A", "a");
    }

    @Test
    void marksOfDecimalsThatContradictOrSayNothing() throws IOException {
        Path file = file("a;y\\n4.5;1\\n43,0;2");
        assertThatThrownBy(() -> SampleFiles.read(file, null))
                .hasMessage(
                        file + ", line 3, column a: '43,0' has a decimal comma, but '4.5' in line 2 a decimal point");

        file("a;y\\n2.100;1\\n3.400;2");
        assertThatThrownBy(() -> SampleFiles.read(file, null))
                .hasMessageStartingWith(file
                        + ", line 2, column a: '2.100' may be a thousand or have decimals; decimal = comma or point");
        for (Decimal decimal : Decimal.values()) {
            ReadOptions specified = new ReadOptions(null, null, null, null, List.of(), Missing.REFUSE, decimal, null);
            assertThat(rows(SampleFile.of(file, specified))[0][0]).isEqualTo(decimal == Decimal.POINT ? 2.1 : 2100);
        }
    }

    @Test
    void encodings() throws IOException {
        String text = "höhe,stadt\n1,Köln\n2,Kölsch\n3,Köln\n";
        Path file = directory.resolve("encoded.csv");
        for (String name : List.of("windows-1252", "UTF-8", "UTF-16", "UTF-16LE")) {
            Files.writeString(file, text, Charset.forName(name));
            ReadOptions specified =
                    new ReadOptions(null, Charset.forName(name), null, null, List.of(), Missing.REFUSE, null, null);
            assertThat(SampleFile.of(file, specified).words()).as(name).containsExactly("Köln", "Kölsch");
        }

        Files.writeString(file, text, StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> SampleFiles.read(file, null))
                .hasMessage(file
                        + ", line 2, column stadt: 'K\ufffdln' is not written in UTF-8; encoding says in what, such as"
                        + " windows-1252 for Excel in Western Europe");
        Files.writeString(file, "höhe,y\n1,2\n3,4", StandardCharsets.ISO_8859_1);
        assertThat(SampleFiles.read(file, null).understood())
                .as("names of columns change no number")
                .containsEntry("encoding", "UTF-8, but the names of columns are not");
        Files.writeString(file, text, StandardCharsets.UTF_16LE);
        assertThatThrownBy(() -> SampleFiles.read(file, null)).hasMessageEndingWith("such as encoding = UTF-16LE");
    }

    /** The tables of gene expression have more columns than a spreadsheet. */
    @Test
    void wideTables() throws IOException {
        int width = 20_000;
        String names = IntStream.range(0, width).mapToObj(i -> "g" + i).collect(Collectors.joining(","));
        String row = ",0.5".repeat(width - 2);

        SampleFile data = SampleFiles.read(file(names + "\\n1" + row + ",a\\n2" + row + ",b"), null);

        assertThat(data.samples().rows().dimension()).isEqualTo(width - 1);
        assertThat(data.words()).containsExactly("a", "b");
    }

    /** Twenty tables, each saved in a way that is drawn: separator, decimals, quotes, blanks, line ends, encoding, row names. */
    @Test
    void theWayInWhichATableIsSavedChangesNothing() throws IOException {
        for (int seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            String separator = List.of(",", ";", "\t", "|").get(random.nextInt(4));
            boolean commas = !separator.equals(",") && random.nextBoolean();
            String quote = random.nextBoolean() ? "\"" : "";
            String blank = random.nextBoolean() ? " " : "";
            boolean numbered = random.nextBoolean();
            StringBuilder text = new StringBuilder(numbered ? quote + quote + separator : "")
                    .append(String.join(separator, "a", "größe", "stadt"));
            double[][] rows = new double[30][2];
            List<String> cities = new ArrayList<>();
            for (int r = 0; r < rows.length; r++) {
                rows[r] = new double[] {random.nextInt(20_000) / 100.0 - 100, random.nextInt(50)};
                cities.add(random.nextBoolean() ? "Köln" : "São Paulo");
                String number = Double.toString(rows[r][0]).replace('.', commas ? ',' : '.');
                text.append(seed % 2 == 0 ? "\r\n" : "\n")
                        .append(numbered ? r + separator : "")
                        .append(String.join(
                                separator + blank, number, (int) rows[r][1] + blank, quote + cities.get(r) + quote));
            }
            Charset charset = List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16, Charset.forName("windows-1252"))
                    .get(random.nextInt(3));
            Path file = Files.writeString(directory.resolve("drawn"), text, charset);

            SampleFile data = SampleFile.of(
                    file, new ReadOptions(null, charset, null, null, List.of(), Missing.REFUSE, null, null));

            assertThat(rows(data)).as("seed %d", seed).isDeepEqualTo(rows);
            assertThat(data.features()).as("seed %d", seed).containsExactly("a", "größe");
            assertThat(Arrays.stream(data.samples().labels())
                            .mapToObj(label -> data.words().get((int) label))
                            .toList())
                    .as("seed %d", seed)
                    .isEqualTo(cities);
        }
    }

    @Test
    void numbersKeepTheirBits() throws IOException {
        Random random = new Random(1);
        double[] numbers = random.doubles(500)
                .map(each -> (each - 0.5) * Math.pow(10, random.nextInt(40) - 20))
                .toArray();
        for (String mark : List.of(".", ",")) {
            StringBuilder text = new StringBuilder("a;y\n0" + mark + "25;1\n");
            for (double number : numbers) {
                text.append(Double.toString(number).replace(".", mark)).append(";2\n");
            }
            double[][] rows = rows(SampleFiles.read(file(text.toString()), null));
            assertThat(IntStream.range(1, rows.length)
                            .mapToDouble(r -> rows[r][0])
                            .toArray())
                    .containsExactly(numbers);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '!', quoteCharacter = '`', textBlock = """
            `<!DOCTYPE html>\\n<title>404, not found</title>` ! ` is a web page or XML, not the data that may have been asked for`
            [{"a": 1, "b": 2}]                               ! ` is JSON; save it as CSV`
            @relation iris\\n@data\\n1,2                       ! ` is Weka's ARFF; save it as CSV`
            x\\n1\\n2                                          ! ` has one column; one of labels and at least one of features are needed`
            """)
    void whatIsNoTableIsNamed(String text, String message) throws IOException {
        Path file = file(text);
        assertThatThrownBy(() -> SampleFiles.read(file, null)).hasMessage(file + message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Houses,,", "Houses"})
    void theRefusalOfALongTitleNamesTheLimit(String line) throws IOException {
        String table = "rooms,area,price\n3,54,181.5\n2,40,120\n4,90,300";
        assertThat(rows(SampleFiles.read(file((line + "\n").repeat(5) + table), null)))
                .hasDimensions(3, 2);

        Path file = file((line + "\n").repeat(6) + table);
        assertThatThrownBy(() -> SampleFiles.read(file, null)).hasMessageContaining("a title may have at most 5 lines");
    }
}
