package laconic.job.pin;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import laconic.job.training.SourceFile;
import laconic.process.Modules;
import laconic.process.Pin;
import laconic.process.Script;
import laconic.store.TemporaryFolder;
import org.slf4j.LoggerFactory;

/**
 * Private copies of a project's code and settings, as a command has found them. A script with the {@link #variables} runs at its real path,
 * but reads these copies. So a script that starts again after an edit still runs the code with which its run began.
 */
public final class PinnedCode implements AutoCloseable {

    /** Some systems remove temporary files that nobody has touched for a few days. */
    private static final Duration TOUCH_EVERY = Duration.ofHours(1);

    private final Path folder;
    private final Path project;
    private final WrittenFiles written;
    private final Pin pin;
    private final Instant time = Instant.now();
    private final Thread toucher = Thread.ofVirtual().name("pinned-code").unstarted(this::keepFresh);

    private PinnedCode(Path folder, Path project, WrittenFiles written, Pin pin) {
        this.folder = folder;
        this.project = project;
        this.written = written;
        this.pin = pin;
    }

    /**
     * A file that is missing, or cannot be read, gets no copy.
     *
     * @param folder the command's working folder. It is the project if it contains the script, and otherwise the script's own folder is
     * @param further the names in {@code folder} of files that get a copy in any case: relative, with slashes
     * @throws IOException if the copies cannot be written
     */
    public static PinnedCode of(Path folder, Script script, Collection<String> further, WrittenFiles written)
            throws IOException {
        Path working = Pin.real(folder);
        Path own = Pin.real(Modules.ownFolder(script.file(), script.module()));
        Path project = own.startsWith(working) ? working : own;
        Pin pin = new Pin(Files.createTempDirectory(TemporaryFolder.onDisk(), "code-"));
        PinnedCode code = new PinnedCode(working, project, written, pin);
        try {
            code.copyAll(script, own, further);
        } catch (IOException | RuntimeException e) {
            code.close();
            throw e;
        }
        code.toucher.start();
        return code;
    }

    /** For a command without shared code, in this process's working folder. */
    public static PinnedCode of(Script script, WrittenFiles written) throws IOException {
        return of(Path.of(""), script, List.of(), written);
    }

    /** @param name relative to the working folder, with slashes */
    public Optional<Path> copyOf(String name) {
        return pin.copyOf(folder.resolve(name));
    }

    /** For the scripts' environment. */
    public Map<String, String> variables() {
        return Map.of(
                Pin.VARIABLE,
                pin.folder().toString(),
                Pin.PROJECT,
                project.toString(),
                Pin.TIME,
                Double.toString(time.toEpochMilli() / 1000.0),
                Pin.NOTES,
                written.folder().map(Path::toString).orElse(""));
    }

    /** Deletes the copies. */
    @Override
    public void close() {
        toucher.interrupt();
        try {
            TemporaryFolder.remove(pin.folder());
        } catch (IOException | UncheckedIOException e) {
            LoggerFactory.getLogger(PinnedCode.class).debug("{} stays: {}", pin.folder(), e.toString());
        }
    }

    private void copyAll(Script script, Path own, Collection<String> further) throws IOException {
        written.forgetEdited();
        Set<Path> outputs = new HashSet<>();
        written.outputs().forEach(file -> outputs.add(pin.placeOf(file)));
        Map<Path, Path> originals = new HashMap<>();
        written.originals().forEach((file, original) -> originals.put(pin.placeOf(file), original));

        Path target = Pin.real(script.file());
        List<Path> certain = new ArrayList<>(List.of(script.file(), target));
        further.forEach(name -> certain.add(folder.resolve(name)));
        for (Path file : certain) {
            copy(file, originals);
        }
        if (!Files.isRegularFile(target)) {
            return; // It is missing, or is the socket of a process that has begun.
        }
        List<Path> found = new ArrayList<>(SourceFile.filesOf(script, project));
        script.arguments().forEach(argument -> fileNamedBy(argument, script).ifPresent(found::add));
        found.addAll(ProjectScan.of(project, List.of(project, own, target.getParent())));
        for (Path file : found) {
            if (!outputs.contains(pin.placeOf(file))) {
                copy(file, originals);
            }
        }
    }

    /** As in {@code --config=../base.yaml}. */
    private Optional<Path> fileNamedBy(String argument, Script script) {
        try {
            return Optional.of(script.directory().resolve(argument.substring(argument.indexOf('=') + 1)))
                    .filter(file -> ProjectScan.fits(file) && !ProjectScan.isProgress(project, file));
        } catch (InvalidPathException noFile) {
            return Optional.empty();
        }
    }

    private void copy(Path file, Map<Path, Path> originals) throws IOException {
        Path place = pin.placeOf(file);
        Path source = originals.getOrDefault(place, file);
        if (Files.exists(place) || !Files.isRegularFile(source)) {
            return;
        }
        byte[] content;
        try {
            content = Files.readAllBytes(source);
        } catch (IOException unreadable) {
            return;
        }
        Files.createDirectories(place.getParent());
        Files.write(place, content);
    }

    private void keepFresh() {
        try {
            while (true) {
                Thread.sleep(TOUCH_EVERY);
                try (Stream<Path> paths = Files.walk(pin.folder())) {
                    for (Path path : paths.toList()) {
                        Files.setLastModifiedTime(path, FileTime.from(Instant.now()));
                    }
                } catch (IOException | UncheckedIOException e) {
                    LoggerFactory.getLogger(PinnedCode.class).debug("{} may expire: {}", pin.folder(), e.toString());
                }
            }
        } catch (InterruptedException closed) {
            // The copies are gone.
        }
    }
}
