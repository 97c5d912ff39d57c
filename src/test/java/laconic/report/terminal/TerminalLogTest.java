package laconic.report.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which events of the log reach the terminal of a run. */
class TerminalLogTest {

    private final List<String> lines = new ArrayList<>();
    private final TerminalLog log = new TerminalLog(lines::add);

    private void log(long second, String logger, Level level, String message, Throwable cause) {
        LoggingEvent event = new LoggingEvent("", new LoggerContext().getLogger(logger), level, message, cause, null);
        event.setTimeStamp(1000 * second);
        log.append(event);
    }

    @Test
    void printsOnlyNoticesAndTrouble() {
        log(0, "laconic.cluster", Level.INFO, "it has joined", null);
        log(0, "akka.remote.artery.FlushOnShutdown", Level.WARN, "Flush timeout", null);
        log(0, "laconic.run", Level.WARN, "run a was refused", null);
        log(0, "laconic.notice", Level.INFO, "this machine runs worker 1", null);
        log(0, "laconic.cluster", Level.WARN, "no server answers", null);
        log(0, "akka.actor", Level.ERROR, "an actor failed", new IllegalStateException("full"));

        assertThat(lines)
                .containsExactly(
                        "this machine runs worker 1",
                        "warning: no server answers",
                        "error: an actor failed: java.lang.IllegalStateException: full");
    }

    @Test
    void printsOneEventOfSeveralWorkersOnce() {
        for (long second : new long[] {100, 100, 101, 160}) {
            log(second, "laconic.process", Level.WARN, "train.py was killed", null);
        }

        assertThat(lines).containsExactly("warning: train.py was killed", "warning: train.py was killed");
    }
}
