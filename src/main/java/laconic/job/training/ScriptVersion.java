package laconic.job.training;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import laconic.experiment.Experiment;
import laconic.node.Report;
import laconic.node.event.LoopProgress;
import laconic.process.Script;
import laconic.store.CheckedFile;

/** Keeps a hash of a run's script and its modules with the run's state, so that a continued run can say that the script has changed. */
final class ScriptVersion {

    private final RunFolder folder;
    private Path file;
    private String before;
    private String now;
    private boolean isPending;

    ScriptVersion(RunFolder folder) {
        this.folder = folder;
    }

    /** Returns a sentence if the run has had another script. The new hash is stored by {@link #onReport}. */
    Optional<String> update(Script script) throws IOException {
        List<SourceFile> sources = SourceFile.withImports(script);
        if (sources.isEmpty()) {
            return Optional.empty();
        }
        Path states = folder.isOfJoin() ? folder.checkpoint() : RunFolder.makePrivate(folder.file(Script.STATES));
        file = states.resolve("script");
        now = hashOf(sources.stream());
        before = CheckedFile.textIfIntact(file).orElse(now);
        CheckedFile.write(file, before);
        isPending = !before.equals(now);
        // Release 88ec26c3 has hashed only the files beside the script.
        return before.equals(now) || before.equals(hashOf(sources.stream().filter(each -> !each.mayBeInstalled())))
                ? Optional.empty()
                : Optional.of("The script has changed since the run was stopped (hash " + before + " then, " + now
                        + " now).");
    }

    private static String hashOf(Stream<SourceFile> sources) {
        return Experiment.hash(sources.map(SourceFile::digest).collect(Collectors.joining()));
    }

    /** A changed script counts once it has trained. After a start that is given up, the next one names the change again. */
    void onReport(Report report) {
        boolean hasTrained = report instanceof Report.RoundClosed
                || report instanceof Report.Script script && script.event() instanceof LoopProgress;
        if (isPending && hasTrained) {
            isPending = false;
            try {
                CheckedFile.write(file, now);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Undoes {@link #onReport}, for a script that is refused. */
    void restore() throws IOException {
        if (file != null) {
            CheckedFile.write(file, before);
        }
    }
}
