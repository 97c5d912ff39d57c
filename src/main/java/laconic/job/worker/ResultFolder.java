package laconic.job.worker;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import laconic.experiment.BadInputException;
import laconic.job.training.ClusterRun;
import laconic.job.training.Failures;
import laconic.job.training.RunFolder;
import laconic.report.directory.ScriptModelFiles;
import laconic.script.process.ResultCopy;

/**
 * Chooses the folder of this machine's model file, for a run that finishes. That is the run directory if this machine has it, also by a shared
 * disk. Otherwise it is a new folder in the place of one.
 */
public final class ResultFolder implements ResultCopy {

    /**
     * @param runs the parent of run directories
     * @param out the directory that the user has named; null for none
     * @param isLeaders whether a directory of this run is the present leader's. A former leader has one, too
     */
    public record Places(Path runs, Path out, Predicate<Path> isLeaders) {}

    private final Places places;
    private final String name;
    private final Optional<Long> session;
    private final String first;
    private final Consumer<String> notices;
    private final AtomicBoolean isClaimed = new AtomicBoolean();
    private volatile Optional<RunFolder> folder = Optional.empty();

    /**
     * @param session the run's number; empty on a machine without a state folder
     * @param first as a run's record names the first machine. A former first machine has a directory of the same run
     */
    public ResultFolder(Places places, String name, Optional<Long> session, String first, Consumer<String> notices) {
        this.places = places;
        this.name = name;
        this.session = session;
        this.first = first;
        this.notices = notices;
    }

    @Override
    public String run() {
        return Long.toHexString(session.orElse(0L));
    }

    @Override
    public Optional<Path> claimModelFile() {
        if (isClaimed.getAndSet(true)) {
            return Optional.empty();
        }
        folder = directories().filter(this::isRunDirectory).findFirst();
        if (folder.isPresent()) {
            return Optional.empty();
        }
        try {
            folder = Optional.of(newFolder());
        } catch (BadInputException e) {
            onFailure("This machine cannot write its copy of the model: " + e.getMessage() + ".");
        }
        return folder.map(each -> ScriptModelFiles.in(each.path()).name().toAbsolutePath());
    }

    /** After a takeover on a shared disk, the run directory is beside that of {@code --out}. */
    private Stream<RunFolder> directories() {
        Optional<Path> out = Optional.ofNullable(places.out)
                .map(each -> each.toAbsolutePath().normalize());
        Stream<Path> ofTerms = out.filter(each -> each.getParent() != null).stream()
                .flatMap(named ->
                        inside(named.getParent()).filter(each -> each.toString().startsWith(named + "-term-")));
        return Stream.of(Stream.ofNullable(places.out), ofTerms, inside(places.runs))
                .flatMap(each -> each)
                .map(RunFolder::existing);
    }

    private static Stream<Path> inside(Path parent) {
        return Stream.of(Objects.requireNonNullElse(parent.toFile().list(), new String[0]))
                .map(parent::resolve);
    }

    private boolean isRunDirectory(RunFolder directory) {
        try {
            return ClusterRun.isIn(directory)
                    && directory.record().first().equals(first)
                    && places.isLeaders.test(directory.path())
                    && session.orElse(ClusterRun.of(directory).session())
                            == ClusterRun.of(directory).session();
        } catch (IOException | BadInputException e) {
            return false;
        }
    }

    private RunFolder newFolder() {
        try {
            if (places.out != null) {
                return RunFolder.at(places.out);
            }
        } catch (BadInputException e) {
            // It has other files, as those of a former leader.
        }
        return RunFolder.named(places.runs, name, Clock.systemUTC());
    }

    @Override
    public void onFailure(String sentence) {
        notices.accept("warning: " + sentence);
    }

    /** Whether a script has been given the final model. */
    boolean isClaimed() {
        return isClaimed.get();
    }

    /** After the scripts' end: makes the model file last, and says where it is. Empty if this machine has none. */
    Optional<String> conclude() {
        return folder.flatMap(each -> {
            ScriptModelFiles files = ScriptModelFiles.in(each.path());
            Path file = files.path();
            if (!files.exists()) {
                each.abandon();
                return Optional.empty();
            }
            try {
                files.force();
            } catch (IOException e) {
                onFailure(file + " may be incomplete: " + Failures.reason(e) + ".");
            }
            return Optional.of("this machine has the model in " + file);
        });
    }
}
