package laconic.job.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import laconic.job.election.Participant;
import laconic.job.election.Standing;
import laconic.report.directory.AtomicFile;

/**
 * Tells this machine's scripts whether they write the files of which a run has only one, as a trainer's checkpoints. That duty moves with
 * the lead. The scripts read it from a file, because they are not restarted. The file has the number
 * of the worker that writes, or -1, and of the one that counts as rank 0 after the training.
 */
final class FileDuty {

    private final Path file;
    private final Consumer<String> notices;
    /** Empty while no leader has given the duty to a machine. */
    private Optional<Boolean> isHere = Optional.empty();

    private int worker;
    private boolean standsIn;
    private String written = "";

    FileDuty(Path file, Consumer<String> notices) throws IOException {
        this.file = file;
        this.notices = notices;
        Files.deleteIfExists(file);
    }

    Map<String, String> variables() {
        return Map.of("LACONIC_DUTY", file.toString());
    }

    /**
     * A leader that trains takes the duty. Any other leaves it where it is, if that machine is there. Otherwise a standby comes first,
     * because only a standby has copies of the saved files.
     */
    static String writer(Standing leader, String before, boolean lacksFirstWorker) {
        List<String> trainers = leader.present().stream()
                .filter(Participant::trains)
                .sorted(Comparator.comparing(each -> !each.mayLead()))
                .map(Participant::id)
                .toList();
        if (leader.self().trains()) {
            return leader.self().id();
        }
        boolean isThere = before.isEmpty() ? !lacksFirstWorker : trainers.contains(before);
        return isThere || trainers.isEmpty() ? before : trainers.get(0);
    }

    /** Whether the leader has the duty, and so trains. */
    static boolean isWithLeader(Standing standing) {
        return RunCopy.of(standing.entry())
                .writer()
                .equals(standing.entry().version().leader());
    }

    synchronized void follow(String writer, String self) {
        if (writer.equals(self) && !isHere.orElse(false) && worker > 0) {
            notices.accept("from now on this machine writes the files of a trainer, and has run.writes_files");
        }
        isHere = writer.isEmpty() ? Optional.empty() : Optional.of(writer.equals(self));
        write();
    }

    /** @param first the lowest number of this machine's workers */
    synchronized void onWorker(int first) {
        worker = first;
        write();
    }

    /** Whether the run lacks worker 0, so that this machine's script counts as rank 0 after the training. */
    synchronized void standInForFirstRank(boolean isMissing) {
        standsIn = isMissing;
        write();
    }

    synchronized int firstRank() {
        return standsIn ? worker : 0;
    }

    private void write() {
        int writer = isHere.map(here -> here ? worker : -1).orElse(0);
        String text = writer + " " + firstRank();
        try {
            if (!text.equals(written)) {
                written = text;
                AtomicFile.write(file, text);
            }
        } catch (IOException e) {
            notices.accept("warning: the script cannot be told whether it writes the trainer's files: " + e);
        }
    }
}
