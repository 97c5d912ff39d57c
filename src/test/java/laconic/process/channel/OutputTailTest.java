package laconic.process.channel;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests following a script's output file, including progress bars. */
class OutputTailTest {

    @Test
    void givesNewLinesWithTheLastStateOfAProgressBar(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("script.txt"), "of an earlier run\n");
        byte[] printed = "one\r\n\r 10 %\r100 %\nπ\nno end".getBytes(StandardCharsets.UTF_8);
        int insideOfPi = printed.length - "\nno end".length() - 1;
        try (OutputTail tail = new OutputTail(file)) {
            assertThat(tail.next(false)).isNull();

            Files.write(file, Arrays.copyOf(printed, insideOfPi), StandardOpenOption.APPEND);
            assertThat(tail.next(false)).isEqualTo("one\n100 %\n");
            Files.write(file, Arrays.copyOfRange(printed, insideOfPi, printed.length), StandardOpenOption.APPEND);
            Files.delete(file);

            assertThat(tail.next(true)).isEqualTo("π\n");
            assertThat(tail.next(true)).isEqualTo("no end\n");
            assertThat(tail.next(true)).isNull();
        }
    }
}
