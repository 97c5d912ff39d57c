package laconic.script.channel;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import laconic.store.BoundedLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests following a script's output file, including progress bars. */
class OutputTailTest {

    @Test
    void leavesOutEscapeCodesAndTheInnerBarOfATrainersEvaluation(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("script.txt");
        try (OutputTail tail = new OutputTail(new BoundedLog(file))) {
            Files.writeString(
                    file,
                    "\r0/2\r1/2\n\re0\033[A\n\re1\033[A\r   \r\n\r  \r\033[A{'eval_loss': 1}\n"
                            + "\r1/2\n\re1\033[A\n\r  \033[A\r2/2\n\n\033[1;32mA\033[0m\n");

            assertThat(tail.next(false)).isEqualTo("1/2\n{'eval_loss': 1}\n1/2\n2/2\n\nA\n");
        }
    }

    @Test
    void knowsTheStateOfABarAndOfATrainersInnerBar(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("script.txt");
        List<String> bars = new ArrayList<>();
        try (OutputTail tail = new OutputTail(new BoundedLog(file))) {
            for (String printed : List.of("loading", "", "\r0/2\r1/2 █", "\n\re1\033[A", "\r2/2", "\n")) {
                Files.writeString(file, printed, StandardOpenOption.APPEND);
                tail.next(false);
                bars.add(tail.bar());
            }
        }

        assertThat(bars).containsExactly("", "loading", "1/2 █", "e1", "2/2", "");
    }

    @Test
    void givesNewLinesWithTheLastStateOfAProgressBar(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("script.txt"), "of an earlier run\n");
        byte[] printed = "one\r\n\r 10 %\r100 %\nπ\nno end".getBytes(StandardCharsets.UTF_8);
        int insideOfPi = printed.length - "\nno end".length() - 1;
        try (OutputTail tail = new OutputTail(new BoundedLog(file))) {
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
