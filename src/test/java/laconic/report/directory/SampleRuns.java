package laconic.report.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Random;
import java.util.stream.IntStream;
import laconic.node.Column;
import laconic.node.Row;

/** Writes realistic run directories for tests: the loss falls geometrically, with noise, to a floor. */
public final class SampleRuns {
    static final String EXPERIMENT = """
            name = a9a-mcm
            seed = 1
            workers = 20
            problem { type = logistic, data = "a9a.txt.gz", l2 = 1e-3, bias = true }
            method { type = mcm, step = theory, up { type = qsgd, levels = 4 }, down { type = qsgd, levels = 4 } }
            stop { rounds = 500 }
            """;

    private SampleRuns() {}

    /** The shape of a sample run: its gap goes from 0.36 down by {@code rate} a round to {@code floor}. */
    public record Shape(
            String name, String method, long seed, int rounds, double rate, double floor, long upBits, long downBits) {}

    public static final Shape MCM = new Shape("a9a-mcm", "mcm", 1, 500, 0.95, 1e-9, 9_480, 9_480);
    public static final Shape DIANA = new Shape("a9a-diana", "diana", 1, 500, 0.955, 1e-10, 9_480, 79_360);
    public static final Shape GD = new Shape("a9a-gd", "gd", 1, 500, 0.965, 1e-15, 79_360, 79_360);
    static final Shape EF21 = new Shape("a9a-ef21", "ef21", 1, 500, 0.97, 1e-12, 3_940, 79_360);
    public static final Shape DCGD = new Shape("a9a-dcgd", "dcgd", 1, 500, 0.94, 3e-4, 9_480, 79_360);

    /** Writes the directory with the production writers and reads it back. */
    public static Run run(Path directory, Shape shape) throws IOException {
        return RunDirectory.read(write(directory, shape));
    }

    static Path write(Path directory, Shape shape) throws IOException {
        Files.createDirectories(directory);
        Files.writeString(directory.resolve("experiment.conf"), EXPERIMENT);
        Row row = null;
        try (RoundsCsv csv = RoundsCsv.create(directory.resolve("rounds.csv"))) {
            Random random = new Random(shape.seed());
            for (int round = 0; round <= shape.rounds(); round++) {
                row = row(shape, round, random);
                csv.append(row);
            }
        }
        summarise(directory, row, shape.name(), shape.method(), shape.seed(), List.of());
        return directory;
    }

    /** Builds rows from one array per column. */
    public static List<Row> rounds(double[][] columns) {
        return IntStream.range(0, columns[0].length)
                .mapToObj(i -> {
                    Row row = new Row();
                    Column.ALL.forEach(column -> row.set(column, columns[column.ordinal()][i]));
                    return row;
                })
                .toList();
    }

    static void summarise(Path directory, Row last, String name, String method, long seed, List<Warning> warnings)
            throws IOException {
        Map<String, Object> fields = SummaryJson.fields(last, name, method, seed);
        fields.put("digest", "9f86d081884c7d65");
        fields.put("version", "0.1.0");
        fields.put("outcome", "stopped");
        fields.put("stop_reason", "rounds");
        fields.put("optimum", OptionalDouble.of(0.3331962975484966));
        fields.put("step", OptionalDouble.of(0.25));
        fields.put("workers", 20);
        fields.put("epochs_per_round", OptionalDouble.of(0.5));
        fields.put("classes", SummaryJson.labels(List.of("-1", "1")));
        fields.put("warnings", warnings);
        SummaryJson.write(directory.resolve("summary.json"), fields);
    }

    private static Row row(Shape shape, int round, Random random) {
        double noise = Math.exp(0.25 * random.nextGaussian());
        double gap = 0.36 * Math.pow(shape.rate(), round) * (round == 0 ? 1 : noise)
                + (round == 0 ? 0 : shape.floor() * noise);
        int away = round > 180 && round < 260 ? 5 : 0;
        int responders = round == 0 ? 0 : 20 - away - (random.nextInt(12) == 0 ? 1 : 0);
        return new Row()
                .set(Column.ROUND, round)
                .set(Column.TIME_S, 0.0123 * round + 0.0004 * random.nextDouble())
                .set(Column.LOSS, 0.3331962975484966 + gap)
                .set(Column.GAP, gap)
                .set(Column.GRAD_NORM_SQ, 0.05 * gap * noise)
                .set(Column.ACCURACY, 0.8493 - 0.09 * Math.pow(shape.rate(), round / 2.0))
                .set(Column.UP_BITS, shape.upBits() * round * 20)
                .set(Column.DOWN_BITS, shape.downBits() * round * 20)
                .set(Column.RESYNC_BITS, round > 260 ? 400_000 : 0)
                .set(Column.THEORY_BITS, shape.upBits() * round * 18.5)
                .set(Column.WIRE_BYTES, (shape.upBits() + shape.downBits()) * round * 20 / 8 + 1120L * round)
                .set(Column.PARTICIPANTS, 20)
                .set(Column.RESPONDERS, responders)
                .set(Column.RESYNCS, round > 260 ? 5 : 0)
                .set(Column.STALENESS_MAX, away > 0 ? round - 180 : 0);
    }
}
