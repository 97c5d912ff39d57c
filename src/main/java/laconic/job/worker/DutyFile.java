package laconic.job.worker;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import laconic.report.directory.AtomicFile;

/**
 * Tells this machine's scripts whether they write the files of which a run has only one, as a trainer's checkpoints. That duty moves with
 * the lead. The scripts read it from a file, because they are not restarted. The file has the number
 * of the worker that writes, or -1, and of the one that counts as rank 0 after the training.
 */
public final class DutyFile {

    private final Path file;
    private final Consumer<String> notices;
    /** Empty while no leader has given the duty to a machine. */
    private volatile Optional<Boolean> isHere = Optional.empty();

    private volatile int worker;
    private volatile boolean standsIn;
    private String written = "";

    public DutyFile(Path file, Consumer<String> notices) throws IOException {
        this.file = file;
        this.notices = notices;
        Files.deleteIfExists(file);
    }

    public Map<String, String> variables() {
        return Map.of("LACONIC_DUTY", file.toString());
    }

    /**
     * Notes the writer at once, so that a script which starts now finds it. The result tells the scripts that run, and may block.
     *
     * @param writer as in {@link laconic.job.RunCopy}
     */
    public Runnable assignment(String writer, String self) {
        if (writer.equals(self) && !isHere.orElse(false) && worker > 0) {
            notices.accept("from now on this machine writes the files of a trainer, and has run.writes_files");
        }
        isHere = writer.isEmpty() ? Optional.empty() : Optional.of(writer.equals(self));
        return this::write;
    }

    /** @param first the lowest number of this machine's workers */
    public void onWorker(int first) {
        worker = first;
        write();
    }

    /** Whether the run lacks worker 0, so that this machine's script counts as rank 0 after the training. */
    public void standInForFirstRank(boolean isMissing) {
        standsIn = isMissing;
        write();
    }

    public int firstRank() {
        return standsIn ? worker : 0;
    }

    private synchronized void write() {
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
