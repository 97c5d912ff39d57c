package laconic;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import laconic.actor.host.EmbeddedRun;
import laconic.actor.host.InjectedFaults;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.math.Vectors;
import laconic.node.Report;
import laconic.node.Row;
import laconic.report.Recorder;
import laconic.simulator.Simulation;

/**
 * The library's entry point: runs or simulates an experiment from Java, without the command line.
 *
 * <pre>{@code
 * Experiment experiment = Experiment.read(Path.of("mine.conf"), List.of("method.step=0.1"));
 * Laconic.Result result = Laconic.run(experiment);
 * }</pre>
 *
 * <p>Immutable; it may be run any number of times. Custom objectives and compressors are added with an
 * {@link laconic.experiment.Extension}.
 */
public final class Laconic {

    /**
     * The result of a run.
     *
     * @param experiment including all computed values
     * @param optimum f*, NaN where it is not known
     * @param rows the evaluated rounds
     * @param outcome how the run ended
     * @param reason the stop criterion that was met, or why the run ended without one
     * @param model the method's final model, shape (d); empty where the run did not get that far; not to be modified
     * @param absent the nodes that faults excluded before the end
     */
    public record Result(
            Experiment experiment,
            double optimum,
            List<Row> rows,
            Report.Outcome outcome,
            String reason,
            double[] model,
            List<Report.Absent> absent) {

        /** The last evaluated round; there is one unless the outcome is {@link Report.Outcome#FAILED}. */
        public Row last() {
            return rows.getLast();
        }

        /** The 64-bit hash of the model's bits as 16 hexadecimal digits: the same for every host of a synchronous run. */
        public String digest() {
            return HexFormat.of().toHexDigits(Vectors.digest(model));
        }
    }

    private interface Host {
        void run(Trial trial, Consumer<Report> reports) throws InterruptedException, IOException;
    }

    private final Experiment experiment;
    private final Path directory;
    private final Consumer<Report> watcher;

    private Laconic(Experiment experiment, Path directory, Consumer<Report> watcher) {
        this.experiment = experiment;
        this.directory = directory;
        this.watcher = watcher;
    }

    public static Laconic of(Experiment experiment) {
        return new Laconic(experiment, null, report -> {});
    }

    /** Runs an experiment on actors in this JVM: {@code of(experiment).run()}. */
    public static Result run(Experiment experiment) throws InterruptedException {
        return of(experiment).run();
    }

    /** Runs an experiment in virtual time: {@code of(experiment).simulate()}. */
    public static Result simulate(Experiment experiment) {
        return of(experiment).simulate();
    }

    /** A copy that also writes a run directory. The directory is created if it is missing, and must not contain a run. */
    public Laconic into(Path runDirectory) {
        return new Laconic(experiment, runDirectory, watcher);
    }

    /** A copy that also passes every report to {@code observer}: one at a time, in order, on the run's threads, which wait for it. */
    public Laconic watchedBy(Consumer<Report> observer) {
        return new Laconic(experiment, directory, watcher.andThen(observer));
    }

    /**
     * Runs on actors in this JVM, and injects the experiment's faults.
     *
     * @throws BadInputException if data or settings cannot be used
     * @throws UncheckedIOException if the run directory cannot be written
     */
    public Result run() throws InterruptedException {
        experiment.checkActors();
        return run((trial, reports) ->
                EmbeddedRun.run(trial.n(), trial, List.of(), reports, null, InjectedFaults.unreported(trial)));
    }

    /**
     * Runs in virtual time, with the experiment's network and faults.
     *
     * @throws BadInputException if data or settings cannot be used, or nothing would end the run
     * @throws UncheckedIOException if the run directory cannot be written
     */
    public Result simulate() {
        Simulation.checkClock(experiment);
        try {
            return run((trial, reports) -> Simulation.of(trial).run(trial, reports));
        } catch (InterruptedException e) {
            throw new IllegalStateException("the simulator waits for nobody", e);
        }
    }

    private Result run(Host host) throws InterruptedException {
        try (Trial trial = Trial.of(experiment)) {
            return run(trial, host);
        }
    }

    private Result run(Trial trial, Host host) throws InterruptedException {
        List<Row> rows = new ArrayList<>();
        List<Report.Finished> ends = new ArrayList<>();
        Consumer<Report> collector = report -> {
            if (report instanceof Report.Evaluated evaluated) {
                rows.add(evaluated.row());
            } else if (report instanceof Report.Finished finished) {
                ends.add(finished);
            }
        };
        try {
            if (directory == null) {
                host.run(trial, collector.andThen(watcher));
            } else {
                Files.createDirectories(directory);
                Recorder recorder = new Recorder(directory, trial);
                try {
                    host.run(trial, collector.andThen(recorder).andThen(watcher));
                } finally {
                    recorder.close("nothing was left to happen");
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Report.Finished end = ends.isEmpty()
                ? new Report.Finished(Report.Outcome.FAILED, "nothing was left to happen", new double[0])
                : ends.get(0);
        return new Result(
                trial.experiment(),
                trial.optimum(),
                List.copyOf(rows),
                end.outcome(),
                end.reason(),
                end.model(),
                end.absent());
    }
}
