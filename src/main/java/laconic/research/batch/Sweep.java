package laconic.research.batch;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.report.Recorder;
import laconic.report.directory.RunDirectory;
import laconic.simulator.Simulation;
import laconic.store.TemporaryFolder;

/**
 * Runs many experiments on all cores, each into its own run directory. Existing runs are reused, so an interrupted sweep resumes. Runs with
 * modelled time or injected faults use the simulator.
 */
public final class Sweep {

    private static final double NANOS = 1e9;

    /**
     * One planned run.
     *
     * @param durationGroup equal for runs of probably equal duration
     * @param label of the experiment, without the seed
     * @param name of its directory
     * @param values of the keys that vary
     */
    public record Point(String durationGroup, String label, String name, Map<String, String> values) {}

    private final Path directory;
    private final Function<Point, Experiment> experiments;
    private final Consumer<RunOutcome> watcher;
    private final List<RunOutcome> outcomes = new ArrayList<>();
    private final Map<Point, Long> startNanos = new HashMap<>();
    private final List<Point> open = new ArrayList<>();
    private final Map<String, List<Double>> seconds = new LinkedHashMap<>();

    /**
     * @param directory that exists
     * @param experiments reads the experiment of a point
     * @param watcher receives each finished run, one at a time
     */
    public Sweep(Path directory, Function<Point, Experiment> experiments, Consumer<RunOutcome> watcher) {
        this.directory = directory;
        this.experiments = experiments;
        this.watcher = watcher;
    }

    /** @throws laconic.experiment.BadInputException if the data or settings of a run cannot be used */
    public void run(List<Point> points) throws InterruptedException {
        synchronized (this) {
            open.addAll(points);
        }
        Path cache = directory.toAbsolutePath().getParent();
        if (!Files.exists(directory.resolve(points.get(0).name))) {
            // Caches the optimum for the other runs of the same problem.
            Trial.of(experiments.apply(points.get(0)), cache).close();
        }
        Cores.map(points, point -> {
            try {
                Path own = directory.resolve(point.name);
                boolean there = Files.exists(own);
                if (!there) {
                    make(point, own, cache);
                }
                ended(point, RunOutcome.read(point.values, own), there);
                return own;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** The run directory appears atomically. */
    private void make(Point point, Path own, Path cache) throws IOException {
        Path temporary = directory.resolve("." + point.name);
        TemporaryFolder.remove(temporary);
        Files.createDirectory(temporary);
        synchronized (this) {
            startNanos.put(point, System.nanoTime());
        }
        try (Trial trial =
                Trial.printingTo(temporary.resolve(RunDirectory.SCRIPT_OUTPUT), experiments.apply(point), cache)) {
            Recorder recorder = new Recorder(temporary, trial);
            try {
                run(trial, recorder);
            } finally {
                recorder.close("nothing was left to happen");
            }
        } catch (RuntimeException e) {
            TemporaryFolder.remove(temporary);
            throw e;
        }
        Files.move(temporary, own);
    }

    private static void run(Trial trial, Recorder recorder) {
        Experiment experiment = trial.experiment();
        if (experiment.network().instant() && experiment.faults().none() && !experiment.asynchronous()) {
            RunHistory.loop(trial, recorder);
        } else {
            recorder.markInjectedFaults();
            Simulation.of(trial).run(trial, recorder);
        }
    }

    private synchronized void ended(Point point, RunOutcome outcome, boolean there) {
        open.remove(point);
        if (!there) {
            double took = (System.nanoTime() - startNanos.remove(point)) / NANOS;
            seconds.computeIfAbsent(point.durationGroup, any -> new ArrayList<>())
                    .add(took);
        }
        outcomes.add(outcome);
        watcher.accept(outcome);
    }

    /** The runs that have ended, in the order of their directories' names. */
    public synchronized List<RunOutcome> outcomes() {
        return outcomes.stream()
                .sorted(Comparator.comparing(each -> each.directory().toString()))
                .toList();
    }

    public synchronized int left() {
        return open.size();
    }

    /** Estimates each open run by the mean duration of similar runs, or else of all runs; NaN before the first run ends. */
    public synchronized double secondsLeft() {
        double all = mean(seconds.values().stream().flatMap(List::stream));
        double sum = 0;
        for (Point point : open) {
            List<Double> durationGroup = seconds.get(point.durationGroup);
            double so = startNanos.containsKey(point) ? (System.nanoTime() - startNanos.get(point)) / NANOS : 0;
            sum += Math.max(0, (durationGroup == null ? all : mean(durationGroup.stream())) - so);
        }
        return sum / Math.min(Math.max(1, open.size()), Runtime.getRuntime().availableProcessors());
    }

    private static double mean(Stream<Double> values) {
        return values.mapToDouble(Double::doubleValue).average().orElse(Double.NaN);
    }
}
