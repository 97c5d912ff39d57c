package laconic.research.claims;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.node.Row;
import laconic.process.Scripts;
import laconic.report.page.Plot;
import laconic.research.batch.Cores;
import laconic.research.batch.RunHistory;
import laconic.research.batch.SeedRange;
import laconic.research.claims.Finding.Measured;
import laconic.simulator.Simulation;

/**
 * Runs the experiments that test papers' claims, in parallel on all cores, and locates their data files.
 *
 * @param data the directory of data files
 * @param seeds the seeds to average over in experiments that take minutes
 * @param files the directory where experiments are written instead of being run to their ends; null to run them
 */
public record Laboratory(Path data, SeedRange seeds, Path files) {

    /** The number of seeds to average over where randomness matters. */
    static final int SEEDS = 3;

    /** A claim's data file is absent. */
    static final class MissingException extends RuntimeException {
        MissingException(String message) {
            super(message);
        }
    }

    /** All experiments of a claim are written, and the rest would be to run them. */
    static final class WrittenException extends RuntimeException {}

    /**
     * What is known of a problem before a method runs.
     *
     * @param smoothness L of f
     * @param optimum f*
     * @param gap f(x^0) − f*
     */
    record Start(double smoothness, double optimum, double gap) {}

    /** A data file as the value of a key. */
    String file(String name) {
        Path file = data.resolve(name).toAbsolutePath().normalize();
        if (!Files.isReadable(file)) {
            throw new MissingException(name + " is not in " + data + "; --data DIR says where it is");
        }
        return quoted(file);
    }

    /** A script of these claims as the value of a key, where this machine's Python has a module. */
    String script(String name, String module) throws InterruptedException {
        List<String> python = new ArrayList<>(Scripts.beside(Path.of("")).python());
        python.addAll(List.of("-c", "import " + module));
        try (InputStream in = Laboratory.class.getResourceAsStream(name)) {
            Process imports = new ProcessBuilder(python)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            if (imports.waitFor() != 0) {
                throw new MissingException(
                        python.get(0) + " cannot import " + module + "; LACONIC_PYTHON can name another Python");
            }
            Path directory =
                    files == null ? Files.createTempDirectory("laconic-claims-") : files.resolveSibling("scripts");
            Files.createDirectories(directory);
            Path file = directory.resolve(name).toAbsolutePath();
            if (files == null) {
                directory.toFile().deleteOnExit();
                file.toFile().deleteOnExit();
            }
            Files.copy(in, file, StandardCopyOption.REPLACE_EXISTING);
            return quoted(file);
        } catch (IOException e) {
            throw new MissingException("there is no Python: " + e.getMessage() + "; LACONIC_PYTHON can name one");
        }
    }

    private static String quoted(Path file) {
        return "\"" + file.toString().replace("\\", "\\\\") + "\"";
    }

    /** Writes experiments for people who want to run them with something changed. */
    private void write(List<String> texts) {
        if (files == null) {
            return;
        }
        try {
            Files.createDirectories(files);
            int number = files.toFile().list().length;
            for (String text : texts) {
                String method = experiment(text).methodName();
                Files.writeString(files.resolve(String.format(Locale.ROOT, "%03d-%s.conf", ++number, method)), text);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Experiment experiment(String text) {
        return Experiment.parse(text, "claim", Path.of(""), List.of());
    }

    private static RunHistory run(String text) {
        try (Trial trial = Trial.of(experiment(text))) {
            return RunHistory.of(trial);
        }
    }

    /** Runs an experiment. If experiments are only written to files, runs a single round, so that the claim goes on to its next ones. */
    private RunHistory runOrBegin(String text) {
        return run(files == null ? text : text + "\noptimum = none, stop = null, stop { rounds = 1 }\n");
    }

    private void endWhereWritten() {
        if (files != null) {
            throw new WrittenException();
        }
    }

    /** Runs a trial in virtual time, on its network and with its faults. */
    static RunHistory simulated(Trial trial) {
        return RunHistory.of(trial, (same, reports) -> Simulation.of(same).run(same, reports));
    }

    /** Runs experiments in virtual time, on their networks and with their faults. */
    List<RunHistory> simulate(List<String> texts) throws InterruptedException {
        return files == null ? each(texts, Laboratory::simulated) : run(texts);
    }

    /** Runs experiments, given as the texts of their files. */
    List<RunHistory> run(List<String> texts) throws InterruptedException {
        write(texts);
        return Cores.map(texts, this::runOrBegin);
    }

    /** Runs every experiment with the seeds 1, 2, …, and returns the histories grouped by experiment. */
    List<List<RunHistory>> run(List<String> texts, int seeds) throws InterruptedException {
        List<String> each = new ArrayList<>();
        for (String text : texts) {
            for (int seed = 1; seed <= seeds; seed++) {
                each.add(text + "\nseed = " + seed + "\n");
            }
        }
        write(texts);
        List<RunHistory> histories = Cores.map(each, this::runOrBegin);
        return IntStream.range(0, texts.size())
                .mapToObj(t -> histories.subList(t * seeds, (t + 1) * seeds))
                .toList();
    }

    /** Runs experiments sequentially; for those that each use all cores. */
    List<List<RunHistory>> runInTurn(List<String> texts) throws InterruptedException {
        write(texts);
        endWhereWritten();
        return texts.stream()
                .map(text -> seeds.each()
                        .mapToObj(seed -> run(text + "\nseed = " + seed + "\n"))
                        .toList())
                .toList();
    }

    /** The mean of a number over several runs; infinite if one run diverges. */
    static double mean(List<RunHistory> histories, ToDoubleFunction<RunHistory> number) {
        return histories.stream()
                .mapToDouble(history -> history.diverged() ? Double.POSITIVE_INFINITY : number.applyAsDouble(history))
                .average()
                .orElse(Double.NaN);
    }

    /** Applies a function to the trials of experiments, given as the texts of their files. */
    <R> List<R> each(List<String> texts, Function<Trial, R> function) throws InterruptedException {
        write(texts);
        endWhereWritten();
        return Cores.map(texts, text -> {
            try (Trial trial = Trial.of(experiment(text))) {
                return function.apply(trial);
            }
        });
    }

    /** What gradient descent sees on a problem: {@code text} is an experiment without method. */
    Start start(String text) {
        RunHistory history = run(text + "\nmethod { type = gd }\nevaluate.every = 1\nstop { rounds = 1 }\n");
        double smoothness = 1 / Trial.of(history.experiment()).step().getAsDouble();
        return new Start(smoothness, history.optimum(), history.rows().get(0).gap());
    }

    /** The mean of a number over the last third of the evaluated rounds. */
    static double settled(RunHistory history, ToDoubleFunction<Row> number) {
        List<Row> rows = history.rows();
        return rows.subList(rows.size() - rows.size() / 3, rows.size()).stream()
                .mapToDouble(number)
                .average()
                .orElse(Double.NaN);
    }

    /**
     * Where experiments settle: the mean gap of the last third of their rounds, over {@link #SEEDS}.
     *
     * @param texts by name, in the order in which they are reported
     * @param expected each within a factor of 1.5
     * @param against what is drawn along x
     */
    Finding settling(
            String what,
            Map<String, String> texts,
            double[] expected,
            String title,
            Plot.Axis x,
            ToDoubleFunction<Row> against)
            throws InterruptedException {
        List<List<RunHistory>> histories = run(List.copyOf(texts.values()), SEEDS);
        List<Measured> measured = new ArrayList<>();
        List<Plot.Curve> curves = new ArrayList<>();
        for (String name : texts.keySet()) {
            int m = curves.size();
            double gap = mean(histories.get(m), history -> settled(history, Row::gap));
            measured.add(Measured.about(name, expected[m], gap, "%.2g"));
            curves.add(curve(name, histories.get(m).get(0), against, Row::gap));
        }
        return Finding.of(what, Finding.REFERENCE, measured, new Plot(title, x, new Plot.Axis("f - f*", true), curves));
    }

    /** The first evaluated round whose gap is at most a target; null where there is none. */
    static Row reached(RunHistory history, double gap) {
        return history.rows().stream()
                .filter(row -> row.gap() <= gap)
                .findFirst()
                .orElse(null);
    }

    /** A curve for each of these names. The histories are in the same order. */
    static List<Plot.Curve> curves(
            List<String> names, List<RunHistory> histories, ToDoubleFunction<Row> x, ToDoubleFunction<Row> y) {
        return IntStream.range(0, names.size())
                .mapToObj(c -> curve(names.get(c), histories.get(c), x, y))
                .toList();
    }

    /** A plot with a logarithmic y axis. */
    static Plot semilog(String title, String x, String y, List<Plot.Curve> curves) {
        return new Plot(title, new Plot.Axis(x, false), new Plot.Axis(y, true), curves);
    }

    /** A plot with two logarithmic axes. */
    static Plot loglog(String title, String x, String y, List<Plot.Curve> curves) {
        return new Plot(title, new Plot.Axis(x, true), new Plot.Axis(y, true), curves);
    }

    static Plot.Curve curve(String label, RunHistory history, ToDoubleFunction<Row> x, ToDoubleFunction<Row> y) {
        return Plot.curve(label, history.rows(), x, y);
    }
}
