package laconic.report.terminal;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import java.io.PrintWriter;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/**
 * Prints the part of the log that the user of a run needs, as plain sentences: errors, Laconic's warnings, and all that the logger
 * {@code laconic.notice} gets. Akka's warnings are left out, because Laconic reports their consequences.
 */
public final class TerminalLog extends AppenderBase<ILoggingEvent> {

    /** The workers of one process often log the same event. Within this time it is printed once. */
    private static final long REPEAT_MILLIS = 10_000;

    private final Consumer<String> lines;
    private String last = "";
    private long lastMillis;

    TerminalLog(Consumer<String> lines) {
        this.lines = lines;
    }

    /** Takes the place of the console's log, which has every event with its time and level. */
    public static void install(PrintWriter err) {
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        if (root.detachAppender("STDERR")) { // A user's own configuration of Logback stays.
            TerminalLog log = new TerminalLog(ProgressLine.notices(false, err));
            log.setContext(root.getLoggerContext());
            log.start();
            root.addAppender(log);
        }
    }

    @Override
    protected void append(ILoggingEvent event) {
        String logger = event.getLoggerName();
        // The warnings of laconic.run also reach the run's client, which prints them.
        boolean warns = event.getLevel() == Level.WARN && logger.startsWith("laconic") && !logger.equals("laconic.run");
        boolean fails = event.getLevel() == Level.ERROR;
        if (!warns && !fails && !logger.equals("laconic.notice")) {
            return;
        }
        IThrowableProxy cause = event.getThrowableProxy();
        String line = (fails ? "error: " : warns ? "warning: " : "")
                + event.getFormattedMessage()
                + (cause == null ? "" : ": " + cause.getClassName() + ": " + cause.getMessage());
        if (!line.equals(last) || event.getTimeStamp() - lastMillis > REPEAT_MILLIS) {
            last = line;
            lastMillis = event.getTimeStamp();
            lines.accept(line);
        }
    }
}
