package laconic.report.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RemoteProgressTest {
    private final StringWriter printed = new StringWriter();
    private long seconds;

    private RemoteProgress progress(boolean terminal) {
        return new RemoteProgress(
                new PrintWriter(printed),
                terminal,
                () -> Duration.ofSeconds(seconds).toNanos());
    }

    @Test
    void aTerminalHasOneLineWhichIsClearedAtTheEnd() {
        RemoteProgress progress = progress(true);
        progress.clear();
        progress.show("step 1");
        progress.show("step 2");
        progress.clear();

        assertThat(printed).hasToString("\r\u001b[Kstep 1\r\u001b[Kstep 2\r\u001b[K");
    }

    @Test
    void aFileGetsFewerLinesAsTheRunGoesOn() {
        RemoteProgress progress = progress(false);
        for (long at : new long[] {0, 4, 5, 200, 210, 230}) {
            seconds = 1000 + at;
            progress.show("at " + at);
        }
        progress.clear();

        assertThat(printed.toString().lines()).containsExactly("at 0", "at 5", "at 200", "at 230");
    }

    @Test
    void theLeadersLineCannotSteerTheTerminal() {
        progress(false).show("a\u001b[2Jb\rc\nd\u009be\u202ef\tü");

        assertThat(printed.toString().lines()).containsExactly("a [2Jb c d e f\tü");
    }
}
