package laconic.report;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import laconic.store.BoundedLog;

/** Appends to a run's {@code log.txt}. Each line has its time of day. The recorder and the leader share the file. */
public record TextLog(Path directory, Clock clock) {

    public static final String NAME = "log.txt";

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss z", Locale.ROOT);
    private static final String AFTER_TIME = "  ";

    public TextLog(Path directory) {
        this(directory, Clock.systemDefaultZone());
    }

    void add(String sentence) throws IOException {
        add(ZonedDateTime.now(clock), sentence);
    }

    public void add(ZonedDateTime time, String sentence) throws IOException {
        String line = TIME.format(time) + AFTER_TIME + inOneLine(sentence) + System.lineSeparator();
        Path file = directory.resolve(NAME);
        synchronized (TextLog.class) {
            Files.write(
                    file, line.getBytes(StandardCharsets.UTF_8), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            new BoundedLog(file).shorten();
        }
    }

    /** Adds the sentences that the log does not have yet. The lines of earlier releases have no time. */
    void addNew(List<String> sentences) throws IOException {
        Set<String> missing = new LinkedHashSet<>();
        sentences.forEach(each -> missing.add(inOneLine(each)));
        try (var lines = new BufferedReader(
                new InputStreamReader(Files.newInputStream(directory.resolve(NAME)), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null && !missing.isEmpty(); line = lines.readLine()) {
                missing.remove(line);
                missing.remove(
                        line.substring(Math.max(0, line.indexOf(AFTER_TIME))).strip());
            }
        } catch (NoSuchFileException _) {
            // The user has deleted the log, so all sentences are new.
        }
        for (String sentence : missing) {
            add(sentence);
        }
    }

    private static String inOneLine(String sentence) {
        return sentence.strip().replaceAll("\\R\\s*", " ");
    }
}
