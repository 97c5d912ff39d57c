package laconic.job.resume;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import laconic.actor.host.Program;
import laconic.experiment.BadInputException;
import laconic.store.RunLocks;
import laconic.store.RunRecord;
import laconic.store.WorkerFolders;

/** A run's folder in this machine's state folder, and how Laconic speaks of it. */
public record KeptRun(Path folder) {

    private static final int NAME_DIGITS = 8;

    /** The newest first. */
    public static List<KeptRun> all(WorkerFolders folders) throws IOException {
        return folders.kept().stream().map(KeptRun::new).toList();
    }

    public RunRecord record() {
        return new RunRecord(folder);
    }

    public long session() {
        return HexFormat.fromHexDigitsToLong(folder.getFileName().toString());
    }

    public String name() {
        return folder.getFileName().toString().substring(0, NAME_DIGITS);
    }

    public boolean isNamed(String start) {
        return !start.isEmpty() && folder.getFileName().toString().startsWith(start);
    }

    public boolean hasEnded() {
        return record().state().isOver();
    }

    /** Records that this machine takes part. Refuses a former first machine, which would mix its checkpoint with a later one. */
    public void begin(RunRecord.Command command, String experiment, String first) {
        if (record().hasLeft(first) && WorkerFolders.hasTraining(folder)) {
            throw new BadInputException(
                    whereItWent() + "; --new on the first machine begins another run", new Program.FormerFirst());
        }
        record().describe(command, experiment);
        record().begin(first);
    }

    String whereItWent() {
        return "run " + name()
                + (record().state() == RunRecord.State.REMOVED
                        ? " was removed from this machine"
                        : (hasEnded() ? " has finished" : " has gone on")
                                + " in another run directory; --continue --from " + name() + " continues it");
    }

    /**
     * Records the run's end. Returns a sentence on what stays.
     *
     * @param advises whether {@code --continue} is to be typed on this machine
     */
    public String finish(boolean advises) {
        record().enter(RunRecord.State.FINISHED);
        return "the last checkpoint stays for " + WorkerFolders.FINISHED_STAYS.toDays() + " days"
                + (advises ? ", so that --continue --from " + name() + " can train longer" : "")
                + "; laconic kept --remove " + name() + " frees its " + size() + " in " + folder;
    }

    String state() {
        return hasEnded() ? "finished" : record().isRunning() || RunLocks.isHeld(folder) ? "running" : "unfinished";
    }

    Instant written() {
        return Instant.ofEpochMilli(folder.toFile().lastModified()).truncatedTo(ChronoUnit.SECONDS);
    }

    public String line() {
        RunRecord.Command command = record().command();
        return String.format("%s  %-10s  %s  %10s  %s", name(), state(), written(), size(), command.training())
                + (command.project().isEmpty()
                        ? ""
                        : "  in " + Path.of(command.project()).getParent())
                + record().spare().map(each -> "  partly in " + each).orElse("");
    }

    public String size() {
        long inSpare = record().spare().map(each -> bytes(each.toFile())).orElse(0L);
        return String.format(Locale.ROOT, "%.1f MB", Math.max(0.1, (bytes(folder.toFile()) + inSpare) / 1e6));
    }

    static long bytes(File file) {
        File[] inside = file.listFiles();
        return inside == null
                ? file.length()
                : Arrays.stream(inside).mapToLong(KeptRun::bytes).sum();
    }
}
