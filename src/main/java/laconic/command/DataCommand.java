package laconic.command;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import laconic.experiment.BadInputException;
import laconic.experiment.DataSource;
import laconic.experiment.Decimal;
import laconic.experiment.Key;
import laconic.experiment.data.Classes;
import laconic.experiment.data.DataException;
import laconic.experiment.data.SampleFile;
import laconic.experiment.data.Standardisation;
import laconic.objective.DenseRows;
import laconic.objective.LinearModel;
import laconic.objective.Loss;
import laconic.objective.Objective;
import laconic.objective.Problem;
import laconic.objective.Regulariser;
import laconic.objective.Samples;
import laconic.objective.SoftmaxRegression;
import laconic.objective.SparseRows;
import laconic.process.ExitCodes;
import laconic.report.JsonLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Parameters;

/** {@code laconic data}: prints how a data file is parsed: its format, rows, features, labels and smoothness. */
@Command(
        name = "data",
        description = "Shows how a data file is read: format, rows, features, labels, smoothness.",
        modelTransformer = DataCommand.Flags.class)
final class DataCommand extends JsonCommand {

    private static final int CLASSES_SHOWN = 12;

    @Parameters(paramLabel = "FILE", description = "LIBSVM, CSV, TSV, .npz or IDX, plain or gzip.")
    private Path file;

    /** Adds a flag for each of an experiment's data file options. */
    static final class Flags implements IModelTransformer {
        @Override
        public CommandSpec transform(CommandSpec command) {
            DataSource.READING.forEach(key -> command.addOption(OptionSpec.builder("--" + key.name())
                    .type(String.class)
                    .paramLabel(key.name().toUpperCase(Locale.ROOT))
                    .description(key.meaning().substring(0, 1).toUpperCase(Locale.ROOT)
                            + key.meaning().substring(1) + ".")
                    .build()));
            return command;
        }
    }

    private DataSource source() {
        Map<String, String> flags = new TreeMap<>();
        for (Key<?> key : DataSource.READING) {
            String value = spec.findOption("--" + key.name()).getValue();
            if (value != null) {
                flags.put(key.name(), value);
            }
        }
        return DataSource.file(file.toString(), flags);
    }

    /** Replaces experiment keys in a message with the matching flags. */
    private static String flagged(String sentence) {
        String flagged = sentence;
        for (Key<?> key : DataSource.READING) {
            flagged = flagged.replaceAll("\\b" + key.name() + " = \\[(.*?)]", "--" + key.name() + "='$1'")
                    .replaceAll("\\b" + key.name() + " = ", "--" + key.name() + "=");
        }
        return flagged;
    }

    @Override
    public Integer call() throws Exception {
        DataSource source = source();
        SampleFile data;
        try {
            data = SampleFile.of(file, source.reading());
        } catch (DataException e) {
            throw new BadInputException(flagged(e.getMessage()), e);
        }
        PrintWriter out = out();
        Samples samples = data.samples();
        Classes labels = Classes.distinct(samples, data.words());
        int different = labels.count();
        if (different == 1) {
            throw new BadInputException(file + ": every label is "
                    + labels.texts().get(0) + "; there is nothing to learn, unless --label names another column");
        }
        boolean classes = labels.likely(samples.size());
        String type = different == 2 ? "logistic" : classes ? "softmax" : "least-squares";
        boolean standardise = Standardisation.helps(samples);
        String problem = "{ type = " + type + ", data = " + source.text()
                + (type.equals("softmax") ? "" : ", bias = true")
                + (standardise ? ", standardise = true" : "")
                + " }";
        double smoothness = smoothness(samples, type, labels, standardise);
        double filled = filled(samples);
        if (json) {
            Map<String, Object> object = new LinkedHashMap<>();
            object.put("file", file.toString());
            object.put("format", data.format());
            object.put("rows", samples.size());
            object.put("features", samples.rows().dimension());
            object.put("nonzero", filled);
            object.put("classes", classes ? different : null);
            object.put("understood", data.understood());
            object.put("problem", problem);
            object.put("smoothness", smoothness);
            out.println(JsonLine.of(object));
        } else {
            out.println(file + ": " + data.format());
            out.println("  rows        " + samples.size());
            out.println("  features    " + samples.rows().dimension()
                    + String.format(Locale.ROOT, "; %.3g %% of the values are not zero", 100 * filled));
            out.println("  labels      " + (data.labels().isEmpty() ? "" : "in " + data.labels() + ": ")
                    + (classes ? classes(labels, samples) : targets(labels)));
            data.understood().forEach((what, how) -> out.println("  " + String.format("%-12s", what) + how));
            out.println("  smoothness  " + String.format(Locale.ROOT, "L = %.4g as %s without l2", smoothness, type));
            out.println("  problem     " + problem);
        }
        return ExitCodes.DONE;
    }

    /** The smoothness constant L of the suggested problem. */
    private static double smoothness(Samples samples, String type, Classes classes, boolean standardise) {
        Samples scaled = standardise ? Standardisation.of(samples).apply(samples) : samples;
        Objective f = type.equals("softmax")
                ? new SoftmaxRegression(classes.number(scaled), classes.count(), 0)
                : new LinearModel(
                        scaled.withConstant(),
                        type.equals("logistic") ? Loss.LOGISTIC : Loss.SQUARED,
                        Regulariser.RIDGE,
                        0);
        return Problem.of(type, List.of(f), new double[f.dimension()])
                .constants()
                .smoothness();
    }

    /** The share of values that are not zero. */
    private static double filled(Samples samples) {
        DoubleStream values = samples.rows() instanceof SparseRows sparse
                ? Arrays.stream(sparse.value())
                : Arrays.stream(((DenseRows) samples.rows()).values()).flatMapToDouble(Arrays::stream);
        return values.filter(value -> value != 0).count()
                / ((double) samples.size() * samples.rows().dimension());
    }

    private static String classes(Classes classes, Samples samples) {
        String first = IntStream.range(0, Math.min(classes.count(), CLASSES_SHOWN))
                .mapToObj(i -> classes.texts().get(i) + " ("
                        + Arrays.stream(samples.labels())
                                .filter(each -> each == classes.labels()[i])
                                .count()
                        + ")")
                .collect(Collectors.joining(", "));
        return classes.count() + " classes, " + first + (classes.count() > CLASSES_SHOWN ? ", …" : "");
    }

    private static String targets(Classes targets) {
        double[] numbers = targets.labels();
        return numbers.length + " different numbers from " + Decimal.exact(numbers[0]) + " to "
                + Decimal.exact(numbers[numbers.length - 1]);
    }
}
