package laconic.job.resume;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import laconic.experiment.AggregationConfig;
import laconic.experiment.BadInputException;
import laconic.experiment.EvaluateConfig;
import laconic.experiment.Experiment;
import laconic.job.setup.JoinFolders;
import laconic.job.setup.JoinTraining;
import laconic.job.training.ClusterRun;
import laconic.job.training.RunFolder;
import laconic.report.directory.RoundsCsv;
import laconic.store.RunLogs;
import laconic.store.RunRecord;
import laconic.store.WorkerFolders;

/**
 * Decides which run a command of the first machine means. It reads the records, and changes nothing.
 *
 * @param runs the parent of run directories
 * @param out the directory that the user has named; null for none
 * @param anew whether the command has {@code --new}
 * @param from as {@code --from} gives it; null for none
 */
public record RunChoice(WorkerFolders folders, Path runs, Path out, boolean anew, boolean continues, String from) {

    private static final int LISTED_MAX = 10;

    /**
     * @param asked the command, with the members for which the run waits
     * @param continuation null without {@code --continue}
     * @param resumed the directory that goes on; null for a new one
     * @param replaced the directories whose place the new one takes
     * @param sentence tells the user of the decision
     */
    public record Meant(
            JoinTraining asked,
            Continuation continuation,
            RunFolder resumed,
            List<RunFolder> replaced,
            String sentence) {}

    /** The folder in which this command's run directories are. */
    public Path parent() {
        return out == null ? runs : out.toAbsolutePath().normalize().resolveSibling("");
    }

    /** @throws BadInputException if the command may mean several runs, or none */
    public Meant decide(JoinTraining typed) throws IOException {
        Continuation continuation = continues ? new Continuation(toContinue(typed)) : null;
        JoinTraining asked = continues ? typed.with(continuation.members(typed.members())) : typed;
        asked.read(); // Bad input is refused first.
        if (continues) {
            continuation.refuseOtherMethod(asked);
        }
        JoinFolders.requireForRun(out == null ? runs : out); // Only this call to that disk has a time-out.
        List<RunFolder> replaced = new ArrayList<>();
        for (RunFolder each : directories(asked)) {
            if (anew || !JoinState.hasBegun(each)) {
                if (!anew && !continues && !ClusterRun.isIn(each)) {
                    refuseUnfinishedRun(each);
                }
                replaced.add(each);
                continue;
            }
            Path folder = folders.path(ClusterRun.of(each).session());
            KeptRun kept = folder == null || !Files.isDirectory(folder) ? null : new KeptRun(folder);
            boolean isUnused = each.record().command().continues() && !hasTrained(each, kept);
            if (kept != null && !isUnused && isOutdated(each.record(), kept.record())) {
                if (out != null || !continues && !kept.hasEnded()) {
                    throw new BadInputException(each.path() + " is out of date: " + kept.whereItWent()
                            + "; --new begins another run" + (out == null ? "" : ", with another --out"));
                }
            } else if (continues ? continuation.run().equals(kept) : out != null || !isUnused) {
                String sentence = "continuing the run in " + each.path() + "; --new would begin another";
                boolean becomesFirst =
                        continues && (isUnused || !each.record().command().continues());
                return new Meant(
                        asked,
                        continuation,
                        each,
                        List.of(),
                        becomesFirst ? continuation.sentence(asked.members()) : sentence);
            }
        }
        if (!anew && !continues) {
            refuseUnknownDirectories(asked);
        }
        if (out != null && JoinState.hasBegun(RunFolder.existing(out))) {
            throw new BadInputException("--out " + out + " has an unfinished run"
                    + (anew ? "" : " of another experiment, or with another number of machines")
                    + "; a new run needs another directory, because runs are never overwritten");
        }
        return new Meant(
                asked,
                continuation,
                null,
                replaced,
                continues ? continuation.sentence(asked.members()) : newRun(asked));
    }

    /** The directory lacks the file with its run's number, as before the run's start and after its end. */
    private void refuseUnfinishedRun(RunFolder directory) throws IOException {
        RunLogs logs = new RunLogs(JoinState.server(directory));
        for (long session :
                Files.isDirectory(logs.directory()) ? logs.sessions().keySet() : Set.<Long>of()) {
            Path kept = folders.path(session);
            if (logs.hasState(session)
                    && kept != null
                    && WorkerFolders.hasCheckpoint(kept)
                    && !new KeptRun(kept).hasEnded()) {
                throw new BadInputException(
                        ClusterRun.file(directory) + " is missing; " + ServerRepair.remedy(directory.path()));
            }
        }
    }

    /** A directory whose record is damaged or missing may be this command's. Its run must not start over. */
    private void refuseUnknownDirectories(JoinTraining asked) throws IOException {
        for (RunFolder each : candidates()) {
            if (!each.isOfJoin() && JoinState.hasBegun(each) && Files.isDirectory(JoinState.server(each))) {
                Path folder = folders.path(ClusterRun.of(each).session());
                KeptRun kept = folder == null ? null : new KeptRun(folder);
                boolean isKnown =
                        kept != null && !kept.record().command().training().isEmpty();
                if (!isKnown || fits(kept, asked) && !kept.hasEnded()) {
                    throw new BadInputException(each.checkpoint().resolve(RunRecord.FILE)
                            + " is damaged or missing, and this command may mean its run; "
                            + ServerRepair.remedy(each.path()));
                }
            }
        }
    }

    /** Whether the run has gone on or ended without this directory. Earlier releases show a takeover only by its members. */
    private static boolean isOutdated(RunRecord directory, RunRecord kept) {
        return kept.hasLeft(directory.first())
                || kept.first().equals(directory.first()) && kept.state().isOver()
                || kept.first().isEmpty()
                        && directory.first().isEmpty()
                        && kept.command().continues()
                        && !kept.command().members().equals(directory.command().members());
    }

    /** False if {@code --continue} has made the directory, and was ended while it waited for its machines. */
    private static boolean hasTrained(RunFolder directory, KeptRun kept) throws IOException {
        String first = directory.record().first();
        return kept == null
                ? RoundsCsv.hasRows(directory.file("rounds.csv"))
                : !first.isEmpty()
                        && (kept.record().first().equals(first) || kept.record().hasLeft(first));
    }

    private String newRun(JoinTraining asked) throws IOException {
        return "a new run begins"
                + continuable().stream()
                        .filter(each -> !anew && fits(each, asked))
                        .findFirst()
                        .map(each -> "; --continue --from " + each.name() + " would go on with the " + each.state()
                                + " run of " + each.written())
                        .orElse("");
    }

    /** The directories of this command that have no successor, the newest first. */
    private List<RunFolder> directories(JoinTraining asked) throws IOException {
        return candidates().stream()
                .filter(each -> each.isOfJoin()
                        && (out != null || each.record().successor().isEmpty()))
                .filter(each -> isOf(each.record(), asked) || out != null && !JoinState.hasBegun(each))
                .toList();
    }

    /** The directory that the user has named, or else all, the newest first. */
    private List<RunFolder> candidates() throws IOException {
        try (Stream<Path> paths = out != null || !Files.isDirectory(runs) ? Stream.ofNullable(out) : Files.list(runs)) {
            return paths.sorted(Comparator.reverseOrder())
                    .map(RunFolder::existing)
                    .toList();
        }
    }

    /** The stored experiment is read again, so that keys which a later release has added make no difference. */
    public static boolean isOf(RunRecord directory, JoinTraining asked) {
        try {
            String stored = Experiment.parse(directory.experiment(), RunRecord.FILE, Path.of(""), List.of())
                    .text();
            // In earlier releases, faults and more keys turned the automatic settings off.
            boolean wasFixed = directory.followsScriptText()
                    || !asked.read().faults().none()
                    || asked.experiment().hadFixedSettings();
            Experiment former = wasFixed ? asked.options(List.of()).ifServed() : null;
            // Up to release 6ea7c4b2, --gossip meant Choco-SGD as published.
            boolean wasPlain = asked.read().gossips()
                    && storedForms(asked.read())
                            .anyMatch(typed -> stored.equals(typed.replace(AggregationConfig.SPLIT_LINE, "")));
            return directory.command().members().equals(asked.members().toString())
                    && (wasPlain
                            || Stream.concat(Stream.of(asked.read()), Stream.ofNullable(former))
                                    .flatMap(RunChoice::storedForms)
                                    .anyMatch(stored::equals));
        } catch (BadInputException e) {
            return false;
        }
    }

    /** The texts under which this release and earlier ones store an experiment. */
    static Stream<String> storedForms(Experiment experiment) {
        return Stream.of(experiment, EvaluateConfig.regular(experiment)).map(RunChoice::portable);
    }

    /** The experiment's text, wherever its script is. */
    public static String portable(Experiment experiment) {
        return (experiment.hasScript()
                        ? experiment.withScript(experiment.script().getFileName())
                        : experiment)
                .text();
    }

    private List<KeptRun> continuable() throws IOException {
        return KeptRun.all(folders).stream()
                .filter(each -> WorkerFolders.hasModel(each.folder())
                        && !each.record().experiment().isEmpty())
                .toList();
    }

    private static boolean fits(KeptRun run, JoinTraining asked) {
        RunRecord.Command command = run.record().command();
        return command.training().equals(asked.training())
                && List.of(asked.project(), "").contains(command.project());
    }

    /** The run that {@code --from} names, or else the only one of this project with the same options and arguments. */
    private KeptRun toContinue(JoinTraining asked) throws IOException {
        List<KeptRun> all = continuable();
        List<KeptRun> fitting = all.stream()
                .filter(each -> from == null ? fits(each, asked) : each.isNamed(from))
                .toList();
        if (fitting.size() == 1) {
            return fitting.get(0);
        }
        if (all.isEmpty()) {
            throw new BadInputException("--continue has found no checkpoint of " + asked.training() + folders.where()
                    + "; type it on a machine that has trained in the run"
                    + ", or without slices on the first machine of a run that has ended");
        }
        String project = asked.training() + " in " + Path.of(asked.project()).getParent();
        Stream<KeptRun> listed = (fitting.isEmpty() ? all : fitting).stream().limit(LISTED_MAX);
        throw new BadInputException("--continue has found "
                + (fitting.isEmpty() ? "no checkpoint" : "several checkpoints") + " of "
                + (from != null ? "run " + from : project + " with these options and arguments")
                + "; choose one of these runs:"
                + listed.map(each -> "\n  --from " + each.line()).collect(Collectors.joining()));
    }
}
