package laconic.command;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.experiment.Place;
import laconic.job.training.ExperimentOptions;
import laconic.job.training.RunFolder;
import laconic.job.training.Training;
import laconic.node.event.Count;
import laconic.process.ExitCodes;
import laconic.report.JsonLine;
import laconic.report.Units;
import laconic.report.directory.Run;
import laconic.report.page.Comparison;
import laconic.report.page.SweepPage;
import laconic.research.batch.Criterion;
import laconic.research.batch.Grid;
import laconic.research.batch.RankingMetric;
import laconic.research.batch.RunOutcome;
import laconic.research.batch.SeedRange;
import laconic.research.batch.Study;
import laconic.research.batch.Sweep;
import laconic.research.batch.SweepResult;
import laconic.research.figures.PaperTable;
import laconic.simulator.Simulation;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code laconic sweep}: runs a hyperparameter search on all cores and reports the best run of each configuration. */
@Command(name = "sweep", description = "Runs an experiment for every combination of values and reports the best.")
final class SweepCommand extends JsonCommand {

    @Mixin
    private ExperimentOptions experiment;

    @Option(
            names = "--over",
            paramLabel = "KEY=V,V,…",
            description =
                    "Values to compare: a list, 2^-6..2^3 (powers of two), 1..5 (whole numbers), or sections such as "
                            + "whole methods; repeatable. Runs that differ only in seed are averaged.")
    private List<String> over = new ArrayList<>();

    @Option(
            names = "--tune",
            paramLabel = "KEY=V,V,…",
            description =
                    "Values to tune for each combination of --over. A range of numbers grows while its end is best; repeatable.")
    private List<String> tune = new ArrayList<>();

    @Option(
            names = "--by",
            completionCandidates = UsualCriteria.class,
            paramLabel = "WHAT",
            description =
                    "Criterion for the best. A cost to stop.gap: bits, up_bits, down_bits, rounds or seconds. Or a column of "
                            + "evaluations: gap, loss, accuracy, consensus, test_loss, 'highest f1'. By default bits if the file has stop.gap, else the "
                            + "metric of keep.best or stop.metric, else gap or loss.")
    private String criterionText;

    @Option(
            names = "--seeds",
            paramLabel = "A..B",
            description =
                    "With --tune: reports only new runs of the best configurations with these seeds, to avoid selection bias.")
    private String seeds;

    @Mixin
    private FigureOptions figure;

    @Option(names = "--quiet", description = "Prints only the result, not the progress.")
    private boolean quiet;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "Directory of sweep.html and the run directories; by default runs/NAME-sweep-TIMESTAMP.")
    private Path directory;

    @Option(
            names = "--resume",
            paramLabel = "DIR",
            description = "Continues an interrupted sweep; needs no other option.")
    private Path resumed;

    private RankingMetric by;
    private Criterion criterion;
    private Study study;
    private Sweep sweep;
    private RunFolder folder;
    private SweepFile request;
    private double gap;
    private boolean concluded;

    /** The candidates for shell completion. */
    static final class UsualCriteria implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return List.of("bits", "rounds", "seconds", "gap", "loss", "accuracy", "consensus")
                    .iterator();
        }
    }

    @Override
    public Integer call() throws Exception {
        try {
            return search();
        } catch (BadInputException e) {
            throw asGiven(asGiven(e, "--over", over), "--tune", tune);
        }
    }

    /** A sweep's values are overrides. A refusal of one names the option that has really set it. */
    private static BadInputException asGiven(BadInputException e, String option, List<String> given) {
        String override = e.place() == null ? "" : e.place().override();
        boolean isOfOption = given.stream().anyMatch(each -> override.startsWith(each.split("=", 2)[0].strip() + "="));
        return isOfOption ? new Place(e.place().path(), option + " " + override).refuse(e.rest(), e) : e;
    }

    /** A script's limit of rounds is known only when the script has started, because its epochs may end the run. */
    static String extent(int runs, Experiment first) {
        long rounds = first.stop().rounds();
        String count = runs == 1 ? "1 run" : runs + " runs";
        return rounds == Long.MAX_VALUE || first.needsScript()
                ? count
                : count + (runs == 1 ? "" : ", the first") + " of at most " + Count.of(rounds, "round");
    }

    private int search() throws Exception {
        SweepFile asked = asked();
        by = asked.by() == null ? null : RankingMetric.parse(asked.by());
        study = new Study(
                Grid.parse("--over", asked.over()),
                Grid.parse("--tune", asked.tune()),
                asked.seeds() == null ? null : SeedRange.parse(asked.seeds()),
                this::read);
        List<Sweep.Point> points = study.points();
        String experiments = Experiment.hash(
                points.stream().map(each -> read(each.values()).text()).collect(Collectors.joining()));
        Experiment first = read(points.get(0).values());
        if (by != null && by.isCost() && first.stop().gap() < 0) {
            throw new BadInputException("--by " + by
                    + " needs stop.gap: what a run costs says something where all come to" + " the same gap");
        }
        if (RankingMetric.SECONDS.equals(by)
                && points.stream()
                        .anyMatch(each -> read(each.values()).network().instant())) {
            throw new BadInputException("--by seconds needs a section network, such as --set"
                    + " 'network={ latency = 10ms, up = 10 Mbit, down = 100 Mbit }': without one nothing takes time");
        }
        List<String> compared = (asked.tune().isEmpty() ? asked.over() : asked.tune())
                .stream().map(each -> each.split("=", 2)[0].strip()).toList();
        criterion = new Criterion(by, first, compared, !asked.tune().isEmpty());
        if (resumed != null && !asked.experiments().equals(experiments)) {
            throw new BadInputException(resumed + " is of another experiment: " + asked.file() + " has changed since");
        }
        folder = resumed != null
                ? RunFolder.existing(resumed)
                : directory == null
                        ? RunFolder.named(first.name() + "-sweep", Clock.systemUTC())
                        : RunFolder.at(directory);
        gap = first.stop().gap();
        request = asked.with(experiments, Map.of());
        if (resumed == null) {
            request.write(folder.path());
        }
        sweep = new Sweep(folder.path(), point -> read(point.values(), "name=" + point.label()), this::ended);
        progress(extent(points.size(), first));
        Thread interruption = new Thread(this::interrupted, "laconic-interruption");
        Runtime.getRuntime().addShutdownHook(interruption);
        try {
            for (List<Sweep.Point> more = points;
                    !more.isEmpty();
                    more = study.extensionRuns(sweep.outcomes(), criterion())) {
                sweep.run(more);
            }
            List<Sweep.Point> again = study.validation(sweep.outcomes(), criterion());
            if (!again.isEmpty()) {
                sweep.run(again);
            }
            return conclude() ? ExitCodes.DONE : ExitCodes.FAILED;
        } catch (BadInputException e) {
            if (sweep.outcomes().isEmpty()) {
                folder.abandonRecorded();
            }
            throw e;
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } finally {
            Training.removed(interruption);
        }
    }

    private SweepFile asked() throws IOException {
        if (resumed != null) {
            if (experiment.named() || !over.isEmpty() || !tune.isEmpty() || seeds != null || directory != null) {
                throw new BadInputException("--resume " + resumed + " knows the rest; give no other option");
            }
            SweepFile asked = SweepFile.read(resumed);
            experiment = ExperimentOptions.of(asked.file(), asked.set());
            return asked;
        }
        if (over.isEmpty() && tune.isEmpty()) {
            throw new BadInputException("sweep needs --over KEY=V,V,… or --tune KEY=V,V,…");
        }
        experiment.chooseRuleByPace(Stream.concat(over.stream(), tune.stream()).toList());
        return new SweepFile(experiment.file(), experiment.overrides(), over, tune, criterionText, seeds, "", Map.of());
    }

    private Experiment read(Map<String, String> values, String... more) {
        // Sections first: a later section would overwrite the keys within it.
        Stream<String> own = values.entrySet().stream()
                .sorted(Comparator.comparingInt(each -> each.getKey().split("\\.").length))
                .map(each -> each.getKey() + "=" + each.getValue());
        Experiment read = experiment.read(Stream.concat(own, Stream.of(more)).toArray(String[]::new));
        Simulation.checkClock(read);
        return read;
    }

    private RankingMetric criterion() {
        return criterion.of(sweep.outcomes());
    }

    private void ended(RunOutcome outcome) {
        if (by != null && !outcome.diverged() && Double.isNaN(outcome.of(by))) {
            throw new BadInputException("--by " + by + " is not known of these runs; "
                    + (by.equals(RankingMetric.ACCURACY)
                            ? "give problem.test"
                            : by.equals(RankingMetric.CONSENSUS)
                                    ? "it is for methods without a server"
                                    : "take a column of " + outcome.directory().resolve("rounds.csv")));
        }
        progress(line(outcome));
    }

    private void progress(String line) {
        if (!quiet) {
            printNotice(line);
        }
    }

    private void printNotice(String line) {
        err().println(line);
        err().flush();
    }

    private String line(RunOutcome outcome) {
        int left = sweep.left();
        int done = sweep.outcomes().size();
        double seconds = sweep.secondsLeft();
        return String.format(
                Locale.ROOT,
                "%d of %d  %s: %s%s, %.0f rounds, %s%s",
                done,
                done + left,
                outcome.directory().getFileName(),
                outcome.diverged() ? "diverged, " : "",
                Double.isNaN(outcome.of(RankingMetric.GAP))
                        ? String.format(Locale.ROOT, "loss %.6g", outcome.of(RankingMetric.LOSS))
                        : String.format(Locale.ROOT, "gap %.2e", outcome.of(RankingMetric.GAP)),
                outcome.of(RankingMetric.ROUNDS),
                Units.bits(outcome.of(RankingMetric.BITS)),
                left == 0 || Double.isNaN(seconds) ? "" : "; " + Units.seconds(seconds) + " left");
    }

    /** Prints and writes the results. Returns whether there is a best run. */
    private synchronized boolean conclude() throws IOException {
        concluded = true;
        SweepResult result =
                new SweepResult(study, sweep.outcomes(), criterion(), gap, criterion.obstacle(criterion()));
        Optional.ofNullable(criterion.caution(criterion())).ifPresent(caution -> printNotice("warning: " + caution));
        PrintWriter out = out();
        Map<String, List<String>> best = new LinkedHashMap<>();
        result.best()
                .forEach((name, runs) -> best.put(
                        name,
                        runs.stream()
                                .map(run -> run.directory().getFileName().toString())
                                .toList()));
        SweepFile file = request.with(request.experiments(), best);
        file.write(folder.path());
        if (json) {
            for (Map<String, Object> object : result.objects()) {
                out.println(JsonLine.of(object));
            }
        } else {
            out.print(SweepPage.table(result.heads(), result.lines()));
            result.sentences().forEach(out::println);
        }
        List<Run> runs = List.copyOf(file.runs(folder.path()).values());
        if (!json && !Comparison.remark(runs).isEmpty()) {
            out.println(Comparison.remark(runs));
        }
        String caption = figure.write(runs, folder.file("figure.pdf"), remark -> err().println("warning: " + remark));
        Files.writeString(folder.file("table.tex"), PaperTable.of(runs, figure.legend()));
        Path page = folder.file("sweep.html");
        String title = folder.path().getFileName().toString();
        SweepPage.write(title, result.sentences(), result.heads(), result.lines(), result.plots(), runs, page);
        if (!json) {
            out.println("page: " + page + ", with figure.pdf and table.tex beside it");
            if (!caption.isEmpty()) {
                out.println("caption: " + caption);
            }
        }
        out.flush();
        return !result.none();
    }

    private synchronized void interrupted() {
        try {
            if (!concluded) {
                if (!sweep.outcomes().isEmpty()) {
                    conclude();
                }
                printNotice("interrupted; laconic sweep --resume " + folder.path() + " goes on");
            }
        } catch (IOException e) {
            System.err.println("laconic: what was found could not be written: " + e);
        }
    }
}
