package laconic.experiment;

import static laconic.experiment.SampleKeys.BATCH;
import static laconic.experiment.SampleKeys.BIAS;
import static laconic.experiment.SampleKeys.DATA;
import static laconic.experiment.SampleKeys.DATA_DIGEST;
import static laconic.experiment.SampleKeys.DIRICHLET_ALPHA;
import static laconic.experiment.SampleKeys.HIDDEN;
import static laconic.experiment.SampleKeys.L2;
import static laconic.experiment.SampleKeys.REGULARISER;
import static laconic.experiment.SampleKeys.SPLIT;
import static laconic.experiment.SampleKeys.SPLIT_DIGEST;
import static laconic.experiment.SampleKeys.SPLIT_FILE;
import static laconic.experiment.SampleKeys.STANDARDISE;
import static laconic.experiment.SampleKeys.START;
import static laconic.experiment.SampleKeys.START_DIGEST;
import static laconic.experiment.SampleKeys.TEST;
import static laconic.experiment.SampleKeys.WEIGHTS;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import laconic.experiment.data.Classes;
import laconic.experiment.data.DataException;
import laconic.experiment.data.DirichletSplit;
import laconic.experiment.data.Holdout;
import laconic.experiment.data.ReadOptions;
import laconic.experiment.data.SampleFile;
import laconic.experiment.data.Split;
import laconic.experiment.data.SplitFile;
import laconic.experiment.data.Standardisation;
import laconic.experiment.data.StartFile;
import laconic.experiment.data.Synthetic;
import laconic.math.Vectors;
import laconic.objective.Accuracy;
import laconic.objective.ClassAccuracy;
import laconic.objective.DenseRows;
import laconic.objective.GeneratedProblems;
import laconic.objective.Layer;
import laconic.objective.LinearAccuracy;
import laconic.objective.LinearModel;
import laconic.objective.Loss;
import laconic.objective.Network;
import laconic.objective.NetworkShape;
import laconic.objective.Objective;
import laconic.objective.Problem;
import laconic.objective.Samples;
import laconic.objective.SoftmaxRegression;
import laconic.objective.TestLoss;

/** Builds the linear, softmax and network problems: reads or generates samples, holds out a test set, and splits the rest among workers. */
final class SampleProblems {

    private static final String LABELS = "labels";

    /** A test set with fewer samples than this may have only one class by chance. */
    private static final int TESTS_FEW = 10;

    private SampleProblems() {}

    static Problems.Made linear(Loss loss, String name, Settings s, Problems.Given given) {
        boolean logistic = loss == Loss.LOGISTIC;
        Function<Samples, Samples> columns = s.get(BIAS) ? Samples::withConstant : Function.identity();
        Sources sources = logistic ? signed(s, given) : targets(s, given);
        Dealt dealt = Dealt.of(columns.apply(sources.train), sources.settings, given);
        List<LinearModel> locals = dealt.parts().stream()
                .map(part -> new LinearModel(part, loss, s.get(REGULARISER), s.get(L2)))
                .toList();
        Samples test = sources.test == null ? null : columns.apply(sources.test);
        Accuracy accuracy = test == null ? null : logistic ? new LinearAccuracy(test) : new TestLoss(test, loss);
        return made(name, locals, new double[locals.get(0).dimension()], accuracy, sources, dealt, given);
    }

    static Problems.Made softmax(Settings s, Problems.Given given) {
        Sources sources = classified(s, given);
        NetworkShape shape = new NetworkShape(List.of(sources.features(), sources.classes.size()));
        Dealt dealt = Dealt.of(sources.train, sources.settings, given);
        List<SoftmaxRegression> locals = dealt.parts().stream()
                .map(part -> new SoftmaxRegression(part, sources.classes.size(), s.get(L2)))
                .toList();
        Accuracy accuracy = sources.test == null ? null : new ClassAccuracy(shape, sources.test);
        return made("softmax", locals, new double[shape.dimension()], accuracy, sources, dealt, given);
    }

    static Problems.Made network(Settings s, Problems.Given given) {
        Sources sources = classified(s, given);
        Stream<Integer> hidden = s.get(HIDDEN).stream().map(Long::intValue);
        NetworkShape shape;
        try {
            shape = new NetworkShape(Stream.of(Stream.of(sources.features()), hidden, Stream.of(sources.classes.size()))
                    .flatMap(Function.identity())
                    .toList());
        } catch (IllegalArgumentException e) {
            throw s.place(HIDDEN).refuse("is not allowed: " + e.getMessage());
        }
        Dealt dealt = Dealt.of(sources.train, sources.settings, given);
        List<Network> locals = dealt.parts().stream()
                .map(part -> new Network(part, shape, s.get(L2)))
                .toList();
        Accuracy accuracy = sources.test == null ? null : new ClassAccuracy(shape, sources.test);
        return made("mlp", locals, shape.start(given.randomness()), accuracy, sources, dealt, given);
    }

    private static Problems.Made made(
            String name,
            List<? extends Objective> locals,
            double[] usual,
            Accuracy accuracy,
            Sources sources,
            Dealt dealt,
            Problems.Given given) {
        Settings settings = dealt.settings;
        double[] start = usual;
        List<String> names = new ArrayList<>(sources.names);
        if (!names.isEmpty() && settings.has(BIAS) && settings.get(BIAS)) {
            names.add(BIAS.name());
        }
        List<String> cautions = sources.cautions();
        if (settings.get(START) != null) {
            Path file = DataSource.file(settings.get(START)).in(given.directory(), settings.get(START_DIGEST) != null);
            String test = settings.get(TEST) == null ? null : settings.textOf(TEST.name());
            String scaledBy = Boolean.TRUE.equals(settings.get(STANDARDISE))
                    ? StartModel.scaledBy(settings.get(DATA_DIGEST), test)
                    : null;
            StartModel data = new StartModel(names, sources.classes, scaledBy);
            String digest = settings.get(START_DIGEST);
            start = refusing(settings, START, () -> start(file, locals.get(0).layers(), data, digest, cautions));
            settings = digested(START_DIGEST, Vectors.digest(start), "weights", settings)
                    .with(START, absolute(file), "the run begins with this model");
        }
        Problem problem = Problem.of(name, locals, start).ofData(sources.classes, names, cautions);
        problem = accuracy == null ? problem : problem.withAccuracy(accuracy);
        int[] rows = Arrays.stream(dealt.rows).mapToInt(own -> own.length).toArray();
        return new Problems.Made(weighed(settings, problem, rows), settings, null, dealt.rows);
    }

    /**
     * The model of a file, with its inputs in the order of the data.
     *
     * @param digest of the start with which this run has begun; null for a new run
     */
    private static double[] start(
            Path file, List<Layer> layers, StartModel data, String digest, List<String> cautions) {
        if (data.standardised() && !data.isScaledLike(StartModel.beside(file))) {
            cautions.add(
                    "problem.start may have been trained on features with other means and variances. With problem.standardise"
                            + " the run then begins at another function than the trained one. Scale both data sets yourself, by the same numbers.");
        }
        if (digest != null) {
            double[] stored = StartFile.read(file, layers);
            if (HexFormat.of().toHexDigits(Vectors.digest(stored)).equals(digest)) {
                return stored;
            }
        }
        StartModel model = StartModel.beside(file);
        if (model == null ? !data.features().isEmpty() : model.isUnmatched(data)) {
            cautions.add("The inputs of problem.start are taken in the order of the columns: "
                    + (model == null
                            ? "it has no run directory around it that names them."
                            : "only one of the two tables has a header."));
        }
        if (model == null) {
            return StartFile.read(file, layers);
        }
        model.check(data);
        return model.reordered(StartFile.read(file, layers), layers.get(0), data);
    }

    /**
     * The problem with the weights that its settings name.
     *
     * @param rows how many each worker has
     */
    static Problem weighed(Settings s, Problem problem, int[] rows) {
        return s.get(WEIGHTS) == SampleKeys.Weights.ROWS ? problem.weighedBy(rows) : problem;
    }

    /** Loads samples of two classes. The loss takes class 0 for −1, and class 1 for +1. */
    private static Sources signed(Settings s, Problems.Given given) {
        Sources read = Sources.read(
                s, given, source -> Synthetic.classification(source.rows(), source.features(), given.randomness()));
        Sources sources = classified(s, read, Classes::two);
        // The note is part of what an optimum is kept under, which an earlier version computed for other signs.
        return sources.noted(sources.classes.get(0) + " counts as -1, " + sources.classes.get(1) + " as +1");
    }

    /** The samples of a regression, whose labels are numbers. */
    private static Sources targets(Settings s, Problems.Given given) {
        Sources sources = Sources.read(s, given, source -> regression(source, given));
        if (!sources.words.isEmpty()) {
            throw s.place(DATA)
                    .refuse("= " + shown(s.textOf(DATA.name())) + ": the labels are words, such as "
                            + sources.words.get(0) + "; least-squares needs numbers, softmax takes classes");
        }
        return sources.where.equals(LABELS) ? sources : sources.noted("any number");
    }

    private static Sources classified(Settings s, Problems.Given given) {
        Sources read = Sources.read(
                s,
                given,
                source -> Synthetic.classes(source.rows(), source.features(), source.classes(), given.randomness()));
        Sources sources = classified(s, read, Classes::of);
        return sources.words.isEmpty() ? sources : sources.noted(String.join(", ", sources.words));
    }

    /** The samples with class numbers as labels. A rule finds the classes in the training data. */
    private static Sources classified(Settings s, Sources read, BiFunction<Samples, List<String>, Classes> rule) {
        Classes classes = refusing(s, DATA, () -> rule.apply(read.train, read.words));
        Samples test = read.test == null ? null : refusing(s, TEST, () -> classes.number(read.test));
        return read.with(classes.number(read.train), test, classes.texts());
    }

    private static Samples regression(DataSource data, Problems.Given given) {
        int perWorker = (data.rows() + given.workers() - 1) / given.workers();
        List<Samples> parts =
                GeneratedProblems.leastSquares(given.workers(), data.features(), perWorker, given.randomness());
        double[][] rows = parts.stream()
                .flatMap(part -> Arrays.stream(((DenseRows) part.rows()).values()))
                .limit(data.rows())
                .toArray(double[][]::new);
        double[] targets = parts.stream()
                .flatMapToDouble(part -> Arrays.stream(part.labels()))
                .limit(data.rows())
                .toArray();
        return new Samples(new DenseRows(rows), targets);
    }

    /**
     * The training samples, split among the workers.
     *
     * @param rows of each worker, in its order
     */
    private record Dealt(List<Samples> parts, int[][] rows, Settings settings) {

        static Dealt of(Samples samples, Settings s, Problems.Given given) {
            if (s.get(SPLIT) == SampleKeys.Split.FILE) {
                return read(samples, s, given);
            }
            int[][] rows;
            try {
                rows = s.get(SPLIT) == SampleKeys.Split.DIRICHLET
                        ? new DirichletSplit(s.get(DIRICHLET_ALPHA)).rows(samples, given.workers(), given.randomness())
                        : Split.valueOf(s.get(SPLIT).name()).rows(samples, given.workers(), given.randomness());
            } catch (DataException e) {
                throw given.workersPlace().refuse("= " + given.workers() + ": " + e.getMessage());
            }
            // Workers of a Dirichlet split may hold very few rows, from which a batch draws with replacement.
            int least = Arrays.stream(rows).mapToInt(own -> own.length).min().orElse(0);
            if (s.get(BATCH) != null && s.get(BATCH) > least && s.get(SPLIT) != SampleKeys.Split.DIRICHLET) {
                throw s.place(BATCH)
                        .refuse("= " + s.get(BATCH) + " is more than the " + least
                                + " rows of a worker; it must be a whole number from 1 to " + least + ", or full");
            }
            return new Dealt(Split.parts(samples, rows), rows, s);
        }

        private static Dealt read(Samples samples, Settings s, Problems.Given given) {
            Path file = DataSource.file(s.get(SPLIT_FILE)).in(given.directory(), s.get(SPLIT_DIGEST) != null);
            int[][] rows = refusing(s, SPLIT_FILE, () -> SplitFile.read(file, given.workers(), samples.size()));
            // Every line ends with -1, so that equal rows of other workers have another digest.
            double[] all = Arrays.stream(rows)
                    .flatMapToDouble(
                            own -> DoubleStream.concat(Arrays.stream(own).asDoubleStream(), DoubleStream.of(-1)))
                    .toArray();
            Settings found = digested(SPLIT_DIGEST, Vectors.digest(all), "rows", s);
            return new Dealt(Split.parts(samples, rows), rows, found.with(SPLIT_FILE, absolute(file), null));
        }
    }

    private static String absolute(Path file) {
        return file.toAbsolutePath().normalize().toString();
    }

    /** Adds a digest to the settings, and refuses settings that state another one. */
    private static Settings digested(Key<String> key, long hash, String what, Settings s) {
        String digest = HexFormat.of().toHexDigits(hash);
        if (s.get(key) != null && !s.get(key).equals(digest)) {
            throw s.place(key)
                    .refuse("= " + s.get(key) + ", but the " + what + " have " + digest + ": these are other "
                            + (what.equals("samples") ? "data" : what));
        }
        return s.with(key, digest, null);
    }

    private static <T> T refusing(Settings s, Key<?> key, Supplier<T> reading) {
        try {
            return reading.get();
        } catch (DataException e) {
            String rest = "= " + shown(s.textOf(key.name())) + ": " + e.getMessage();
            throw new BadInputException(s.place(key).refuse(rest).getMessage(), e);
        }
    }

    /** A value as people wrote it. */
    private static String shown(String text) {
        return text.replaceAll("^\"|\"$", "");
    }

    /**
     * The samples of all workers, before they are split.
     *
     * @param test null for none
     * @param classes the data's labels of the classes; empty where labels are not classes
     * @param names of the features, where the file has them; else empty
     * @param where the place of the labels in the file, and the other choices made in reading it
     * @param words the labels if they are words, ascending and numbered from 0; else empty
     * @param notes remarks on the test file, for the user
     * @param settings with absolute files and the data's digest
     */
    private record Sources(
            Samples train,
            Samples test,
            List<String> classes,
            List<String> names,
            String where,
            List<String> words,
            List<String> notes,
            Settings settings) {
        static Sources read(Settings s, Problems.Given given, Function<DataSource, Samples> generator) {
            Sources found = found(s, given, generator);
            return Boolean.TRUE.equals(s.get(STANDARDISE)) ? refusing(s, STANDARDISE, found::standardised) : found;
        }

        private Sources standardised() {
            Standardisation standard = Standardisation.of(train);
            return with(standard.apply(train), test == null ? null : standard.apply(test), classes);
        }

        private Sources with(Samples train, Samples test, List<String> classes) {
            return new Sources(train, test, classes, names, where, words, notes, settings);
        }

        private static Sources found(Settings s, Problems.Given given, Function<DataSource, Samples> generator) {
            DataSource source = s.get(DATA);
            if (!source.isFile()) {
                return of(refusing(s, DATA, () -> generator.apply(source)), List.of(), LABELS, List.of(), s);
            }
            boolean moved = s.get(DATA_DIGEST) != null;
            Path file = source.in(given.directory(), moved);
            ReadOptions reading = s.get(DataSource.LABEL) == null
                    ? source.reading()
                    : source.reading().withLabel(s.get(DataSource.LABEL));
            SampleFile data = refusing(s, DATA, () -> SampleFile.of(file, reading));
            String leftOut = data.understood().get(SampleFile.LEFT_OUT);
            String title = data.understood().get(SampleFile.TITLE);
            String where = (title == null ? "" : "the title " + title + "; ")
                    + (leftOut == null ? "" : "without " + leftOut + "; ")
                    + (data.labels().isEmpty() ? LABELS : LABELS + " in " + data.labels());
            Settings located = s.with(DATA, source.at(absolute(file)), null);
            Sources all = of(data.samples(), data.features(), where, data.words(), located);
            TestSource test = s.get(TEST);
            if (test == null || test.file() == null) {
                return all;
            }
            Path path = DataSource.file(test.file()).in(given.directory(), moved);
            SampleFile more = refusing(s, TEST, () -> data.alike(path, reading));
            List<String> notes = Stream.ofNullable(more.understood().get(SampleFile.UNKNOWN))
                    .map(how -> path.getFileName() + ": " + how + ".")
                    .toList();
            Settings found = all.settings.with(TEST, new TestSource(absolute(path), 0), null);
            return new Sources(all.train, more.samples(), List.of(), all.names, where, all.words, notes, found);
        }

        private static Sources of(Samples all, List<String> names, String where, List<String> words, Settings s) {
            Settings found = digested(DATA_DIGEST, all.digest(), "samples", s);
            TestSource test = s.get(TEST);
            if (test == null || test.file() != null) {
                return new Sources(all, null, List.of(), names, where, words, List.of(), found);
            }
            Holdout cut = refusing(s, TEST, () -> Holdout.last(all, test.held()));
            return new Sources(cut.train(), cut.test(), List.of(), names, where, words, List.of(), found);
        }

        /** A copy with a note on the file's labels. */
        Sources noted(String note) {
            DataSource data = settings.get(DATA);
            Settings noted = settings.with(DATA, data, where + ": " + note);
            return data.isFile() ? new Sources(train, test, classes, names, where, words, notes, noted) : this;
        }

        List<String> cautions() {
            List<String> cautions = new ArrayList<>(notes);
            if (settings.get(DATA).isFile() && Standardisation.helps(train)) {
                cautions.add(
                        "The features differ much in size or spread, which makes training slow: problem.standardise = true"
                                + " helps.");
            }
            if (test != null && test.size() >= TESTS_FEW && classes.size() > 1) {
                double first = test.labels()[0];
                if (Arrays.stream(test.labels()).allMatch(label -> label == first)) {
                    cautions.add(
                            "All " + test.size() + " test samples are of one class, " + classes.get((int) first)
                                    + ", so that their accuracy says little: a file that is sorted by its labels must be shuffled.");
                }
            }
            return cautions;
        }

        int features() {
            return train.rows().dimension();
        }
    }
}
