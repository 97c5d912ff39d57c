package laconic;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import laconic.process.Timeouts;

/** Runs a child process to its end and holds its exit code and standard output. */
public record ChildProcess(int code, String stdout) {

    private static final String LARGE_PAGES = "-XX:+UseTransparentHugePages";

    /** Runs it. A test that is given up, because it hangs, takes its child along: nothing here waits without a way out. */
    public static ChildProcess run(ProcessBuilder program) throws IOException, InterruptedException {
        Path output = Files.createTempFile("child", ".txt");
        try {
            Process process = program.redirectOutput(output.toFile()).start();
            try {
                return new ChildProcess(
                        process.waitFor(), new String(Files.readAllBytes(output), StandardCharsets.UTF_8));
            } finally {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
            }
        } finally {
            Files.delete(output);
        }
    }

    /** Whether a process ends before its work has paused for so long. On a busy machine its whole time has no bound. */
    public static boolean endsWithoutPause(Process process, Duration pause, LongSupplier work)
            throws InterruptedException {
        long before = work.getAsLong();
        while (!process.waitFor(pause)) {
            long now = work.getAsLong();
            if (now == before) {
                return false;
            }
            before = now;
        }
        return true;
    }

    /** Where this JVM's own launcher is. */
    public static String java() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }

    /** The program under test. With {@code -Dlaconic.jar=FILE} it is that jar, whose archive of classes shortens a start. */
    public static String classPath() {
        return System.getProperty("laconic.jar", System.getProperty("java.class.path"));
    }

    /** The options for a JVM that lives for seconds. */
    public static List<String> quickStart() {
        List<String> options = new ArrayList<>(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xms64m"));
        options.addAll(List.of( // as the launcher does
                "--add-exports=java.base/jdk.internal.module=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "--enable-native-access=ALL-UNNAMED"));
        if (ManagementFactory.getRuntimeMXBean().getInputArguments().contains(LARGE_PAGES)) {
            options.add(LARGE_PAGES);
        }
        String jar = System.getProperty("laconic.jar");
        if (jar != null) {
            String archive = jar.replaceFirst("\\.jar$", "-" + Runtime.version().feature() + ".jsa");
            options.addAll(List.of("-XX:SharedArchiveFile=" + archive, "-Xlog:cds*=off"));
        }
        return options;
    }

    /** The words that start the program under test in a new JVM, with these arguments. */
    public static List<String> laconic(Object... arguments) {
        List<String> words = new ArrayList<>(List.of(java()));
        words.addAll(quickStart());
        words.addAll(List.of("-cp", classPath(), "laconic.command.Main"));
        Stream.of(arguments).map(Object::toString).forEach(words::add);
        return words;
    }

    /**
     * All tests have the long time-outs of {@code timeouts.conf}. A test that kills or cuts off a member waits until the others notice that,
     * so its processes get the usual time-out for heartbeats.
     */
    public static ProcessBuilder noticingLosses(ProcessBuilder program) {
        program.environment().merge(Timeouts.VARIABLE, "heartbeat = 10s", (all, own) -> all + "\n" + own);
        return program;
    }

    /** As {@link #laconic} without arguments, for a shell. */
    public static String laconicInShell() {
        return laconic().stream().map(word -> "'" + word + "'").collect(Collectors.joining(" "));
    }
}
