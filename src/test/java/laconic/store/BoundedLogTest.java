package laconic.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a long log loses only its middle. */
class BoundedLogTest {

    @TempDir
    private Path directory;

    @Test
    void aLogKeepsItsBeginningAndItsEndAndCountsTheRest() throws IOException {
        Path file = directory.resolve("script.txt");
        BoundedLog log = new BoundedLog(file, 1000);
        BoundedLog.Place reader = log.newPlace();
        try (OutputStream script = Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            for (int k = 1000; k < 2000; k++) {
                reader.moveToEnd();
                script.write((k + "\n").getBytes(StandardCharsets.UTF_8));
                log.shorten();
                assertThat(Files.size(file)).isLessThanOrEqualTo(1000);
                assertThat(reader.last(100)).isEqualTo(k + "\n");
            }
        }

        List<String> lines = Files.readAllLines(file);
        int after = lines.size() - 101;
        assertThat(after).isGreaterThanOrEqualTo(49);
        assertThat(lines.subList(0, 100)).isEqualTo(numbers(1000, 1100));
        assertThat(lines.get(100)).isEqualTo("[Laconic has left out " + (900 - after) + " lines here.]");
        assertThat(lines.subList(101, lines.size())).isEqualTo(numbers(2000 - after, 2000));
    }

    private static List<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(Integer::toString).toList();
    }

    @Test
    void aLogWithoutLineBreaksIsShortenedToo() throws IOException {
        Path file = Files.writeString(directory.resolve("script.txt"), "a".repeat(1000) + "b".repeat(1000));

        new BoundedLog(file, 1000).shorten();

        assertThat(file).hasContent("a".repeat(500) + "\n[Laconic has left out 1 line here.]\n" + "b".repeat(250));
    }
}
