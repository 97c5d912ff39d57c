package laconic.app.join;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import laconic.experiment.BadInputException;
import laconic.report.directory.AtomicFile;
import laconic.store.WorkerFolders;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A run of {@code laconic join} of which this machine has a checkpoint.
 *
 * @param command with which this machine has last taken part
 * @param text the run's experiment
 */
record KeptRun(Path folder, long session, Command command, String text) {

    private static final String EXPERIMENT = "experiment.conf";
    private static final String PROJECT = "project";
    private static final String ENDED = "ended";
    private static final Pattern STORED =
            Pattern.compile("(?s)# laconic join (--continue )?--members (\\S+) ([^\\n]*)\\n(.*)");
    private static final int NAME_DIGITS = 8;
    private static final int LISTED_MAX = 10;
    private static final Logger LOG = LoggerFactory.getLogger("laconic.store");

    /**
     * What a machine's command says to train.
     *
     * @param training its options, the name of its file, and the script's arguments, in one line
     * @param project the absolute path of that file; empty in what an earlier release has stored
     */
    record Command(MemberRange members, boolean takesOver, String training, String project) {

        void writeTo(Path folder, String experiment) {
            write(folder.resolve(PROJECT), project);
            write(
                    folder.resolve(EXPERIMENT),
                    "# laconic join " + (takesOver ? "--continue " : "") + "--members " + members + " " + training
                            + "\n" + experiment);
            folder.resolve(ENDED).toFile().delete();
        }
    }

    private static void write(Path file, String text) {
        try {
            AtomicFile.write(file, text);
        } catch (IOException e) { // The workers warn of a folder that cannot be written to.
            LOG.info("{} cannot be written: {}", file, e.toString());
        }
    }

    private static String read(Path file) throws IOException {
        return Files.exists(file) ? Files.readString(file) : "";
    }

    /**
     * The run that {@code --continue} means: the only one of this project with the same options and arguments. Of several, the only
     * unfinished one, if that is also the newest.
     *
     * @param name as {@code --from} gives it; null for none
     * @throws BadInputException that lists the candidates
     */
    static KeptRun find(WorkerFolders folders, String training, String project, String name) throws IOException {
        List<KeptRun> all = all(folders);
        List<KeptRun> fitting = all.stream()
                .filter(each -> name != null
                        ? each.folder.getFileName().toString().startsWith(name)
                        : each.command.training.equals(training)
                                && List.of(project, "").contains(each.command.project))
                .toList();
        if (fitting.size() == 1
                || name == null
                        && fitting.size() > 1
                        && !fitting.get(0).hasEnded()
                        && fitting.stream().skip(1).allMatch(KeptRun::hasEnded)) {
            return fitting.get(0);
        }
        if (all.isEmpty()) {
            throw new BadInputException("--continue has found no checkpoint of " + training
                    + (folders.root() == null ? ", because LACONIC_STATE is empty" : " in " + folders.root())
                    + "; type it on a machine that has trained in the run"
                    + ", or without slices on the first machine of a run that has ended");
        }
        throw new BadInputException("--continue has found "
                + (fitting.isEmpty() ? "no checkpoint" : "several checkpoints") + " of "
                + (name != null
                        ? "run " + name
                        : training + " in " + Path.of(project).getParent() + " with these options and arguments")
                + "; choose one of these runs:"
                + (fitting.isEmpty() ? all : fitting)
                        .stream().limit(LISTED_MAX).map(KeptRun::line).collect(Collectors.joining()));
    }

    /** The newest first. */
    private static List<KeptRun> all(WorkerFolders folders) throws IOException {
        List<KeptRun> all = new ArrayList<>();
        for (long session : folders.withCheckpoints()) {
            Path folder = folders.path(session);
            Matcher stored = STORED.matcher(read(folder.resolve(EXPERIMENT)));
            if (stored.matches()) {
                Command command = new Command(
                        MemberRange.parse(stored.group(2)),
                        stored.group(1) != null,
                        stored.group(3),
                        read(folder.resolve(PROJECT)));
                all.add(new KeptRun(folder, session, command, stored.group(4)));
            }
        }
        return all;
    }

    private String line() {
        return "\n  --from " + name(folder) + "   " + (hasEnded() ? "ended   " : "stopped ")
                + Instant.ofEpochMilli(folder.toFile().lastModified()).truncatedTo(ChronoUnit.SECONDS) + "   "
                + command.training
                + (command.project.isEmpty()
                        ? ""
                        : "   in " + Path.of(command.project).getParent());
    }

    private static String name(Path folder) {
        return folder.getFileName().toString().substring(0, NAME_DIGITS);
    }

    boolean hasEnded() {
        return Files.exists(folder.resolve(ENDED));
    }

    /**
     * Notes that the run in a folder has come to its end. Returns a sentence on what stays.
     *
     * @param advises whether {@code --continue} is to be typed on this machine
     */
    static String markEnded(Path folder, boolean advises) {
        write(folder.resolve(ENDED), "");
        return String.format(
                Locale.ROOT,
                "the last checkpoint stays for %d days%s; to free its %.1f MB now, delete %s",
                WorkerFolders.ABANDONED.toDays(),
                advises ? ", so that --continue --from " + name(folder) + " can train longer" : "",
                Math.max(0.1, bytes(folder.toFile()) / 1e6),
                folder);
    }

    private static long bytes(File file) {
        File[] inside = file.listFiles();
        return inside == null
                ? file.length()
                : Arrays.stream(inside).mapToLong(KeptRun::bytes).sum();
    }
}
