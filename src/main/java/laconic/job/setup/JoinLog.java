package laconic.job.setup;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.util.FileSize;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Comparator;
import java.util.stream.Stream;
import laconic.job.training.RunFolder;
import laconic.store.WorkerFolders;
import org.slf4j.LoggerFactory;

/** Writes the whole log of one {@code laconic join} process to a file in {@code logs/} of the machine's state folder. */
public final class JoinLog {

    /** A file of this size is renamed to {@code NAME.1}, and replaces the earlier one. */
    private static final String SIZE_MAX = "2MB";

    private static final int FILES_MAX = 50;

    /** Null until the log is open. */
    private static Path file;

    private JoinLog() {}

    /** Starts the log, and returns a sentence that says where it is, or why there is none. A run needs no log. */
    public static synchronized String open(WorkerFolders state) {
        if (state.root() == null) {
            return "this machine keeps no log, because LACONIC_STATE is empty";
        }
        try {
            Path folder = Files.createDirectories(state.root().getParent()).resolve("logs");
            if (file == null || !file.startsWith(folder)) { // All attempts of a command share one file.
                file = create(folder);
                appendTo(file.toString());
            }
            return "this machine's log is " + file;
        } catch (IOException e) {
            return "warning: this machine keeps no log; LACONIC_STATE can name another folder: " + e;
        }
    }

    /** Creates this process's file, and deletes the oldest files. */
    static Path create(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(RunFolder.makePrivate(folder))) {
            files.map(Path::toFile)
                    .filter(file -> file.getName().matches("join-[0-9-]+\\.log(\\.1)?"))
                    .sorted(Comparator.comparingLong(File::lastModified).reversed())
                    .skip(FILES_MAX - 1)
                    .forEach(File::delete);
        }
        String name = "join-" + RunFolder.stamp(Clock.systemUTC()) + "-"
                + ProcessHandle.current().pid();
        for (int copy = 1; true; copy++) {
            try {
                return Files.createFile(folder.resolve(name + (copy == 1 ? "" : "-" + copy) + ".log"));
            } catch (FileAlreadyExistsException e) {
                // Pods may share the folder, and Java may have the same process number in each.
            }
        }
    }

    private static void appendTo(String file) {
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        RollingFileAppender<ILoggingEvent> appender = new RollingFileAppender<>();
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        FixedWindowRollingPolicy names = new FixedWindowRollingPolicy();
        SizeBasedTriggeringPolicy<ILoggingEvent> size = new SizeBasedTriggeringPolicy<>();
        Stream.of(appender, encoder, names, size).forEach(each -> each.setContext(root.getLoggerContext()));
        encoder.setPattern("%d{yyyy-MM-dd HH:mm:ss.SSS} %-5level %logger{24} - %msg%n");
        names.setParent(appender);
        names.setFileNamePattern(file.replaceAll("[%()]", "\\\\$0") + ".%i");
        names.setMaxIndex(1);
        size.setMaxFileSize(FileSize.valueOf(SIZE_MAX));
        appender.setFile(file);
        appender.setEncoder(encoder);
        appender.setRollingPolicy(names);
        appender.setTriggeringPolicy(size);
        Stream.of(encoder, names, size, appender).forEach(each -> each.start());
        root.addAppender(appender);
        root.getLoggerContext().getLogger("laconic.links").setLevel(Level.DEBUG);
    }
}
