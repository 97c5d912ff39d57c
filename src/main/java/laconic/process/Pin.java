package laconic.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A folder with copies of the files with which a command has begun. The copy of {@code /home/ada/train.py} is
 * {@code FOLDER/copies/home/ada/train.py}. Links among a file's folders are resolved first.
 */
public record Pin(Path folder) {

    /** The environment variable with the folder. */
    public static final String VARIABLE = "LACONIC_PIN";

    /** The environment variable with the project's folder. */
    public static final String PROJECT = "LACONIC_PIN_PROJECT";

    /** The environment variable with the folder in which a script notes the files that it writes. */
    public static final String NOTES = "LACONIC_PIN_NOTES";

    /** The environment variable with the time of the copies, in seconds. */
    public static final String TIME = "LACONIC_PIN_TIME";

    public static Optional<Pin> in(Map<String, String> environment) {
        return Optional.ofNullable(environment.get(VARIABLE)).map(Path::of).map(Pin::new);
    }

    /** Where a file's copy is, or would be. */
    public Path placeOf(Path file) {
        Path absolute = file.toAbsolutePath();
        Path real = absolute.getParent() == null
                ? absolute
                : real(absolute.getParent()).resolve(absolute.getFileName());
        return folder.resolve("copies").resolve(real.getRoot().relativize(real));
    }

    public Optional<Path> copyOf(Path file) {
        return Optional.of(placeOf(file)).filter(Files::isRegularFile);
    }

    List<Path> copies() throws IOException {
        try (Stream<Path> all = Files.walk(folder.resolve("copies"))) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    /** The absolute path without links. Its end need not exist. */
    public static Path real(Path path) {
        Path absolute = path.toAbsolutePath();
        try {
            return absolute.toRealPath();
        } catch (IOException missing) {
            Path parent = absolute.getParent();
            return parent == null
                    ? absolute
                    : real(parent).resolve(absolute.getFileName()).normalize();
        }
    }
}
