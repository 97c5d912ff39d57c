package laconic.report.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.stream.Stream;
import laconic.node.event.RunEvent;

/** The sentences on a training loss that has risen. They are written at once, so that a continued run still has them. */
public final class LossRises {

    /** The field of {@code summary.json} with these sentences. */
    public static final String FIELD = "loss_rises";

    private static final String FILE = "loss-rises.txt";

    /** The loss of a GAN may rise and fall all the time. */
    private static final int SHOWN = 3;

    private LossRises() {}

    public static void append(Path directory, String sentence) throws IOException {
        Files.writeString(
                directory.resolve(FILE), sentence + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /** The last few, oldest first. A restarted server may have repeated some. */
    public static List<String> last(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        SequencedSet<String> last = new LinkedHashSet<>();
        try (Stream<String> lines = Files.exists(file) ? Files.lines(file) : Stream.empty()) {
            lines.forEach(line -> {
                if (last.add(line) && last.size() > SHOWN) {
                    last.removeFirst();
                }
            });
        }
        return List.copyOf(last);
    }

    /** The model from before a jump, if the run has kept one. */
    public static Optional<Path> earlierModel(Path directory) {
        return Optional.of(new ScriptModelFiles(directory.resolve(RunEvent.LossRise.EARLIER_MODEL)))
                .filter(ScriptModelFiles::exists)
                .map(ScriptModelFiles::path);
    }

    /** Adds the fields of {@code summary.json}. */
    public static void addTo(Map<String, Object> summary, Path directory) throws IOException {
        List<String> sentences = last(directory);
        if (!sentences.isEmpty()) {
            summary.put(FIELD, sentences);
        }
        earlierModel(directory)
                .ifPresent(
                        file -> summary.put("earlier_model", file.getFileName().toString()));
    }
}
