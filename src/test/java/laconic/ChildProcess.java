package laconic;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs a child process to its end and holds its exit code and standard output. */
public record ChildProcess(int code, String stdout) {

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

    /** Where this JVM's own launcher is. */
    public static String java() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }

    /**
     * The words that start the program under test in a new JVM, with these arguments. Such a JVM lives for seconds, so its start counts.
     * With {@code -Dlaconic.jar=FILE} it runs that jar, whose archive of classes spares a third of the start.
     */
    public static List<String> laconic(Object... arguments) {
        List<String> words = new ArrayList<>(List.of(java(), "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
        String jar = System.getProperty("laconic.jar");
        if (jar != null) {
            String archive = jar.replaceFirst("\\.jar$", "-" + Runtime.version().feature() + ".jsa");
            words.addAll(List.of("-XX:SharedArchiveFile=" + archive, "-Xlog:cds*=off"));
        }
        words.addAll(List.of("-cp", jar != null ? jar : System.getProperty("java.class.path"), "laconic.app.Main"));
        Stream.of(arguments).map(Object::toString).forEach(words::add);
        return words;
    }

    /** As {@link #laconic} without arguments, for a shell. */
    public static String laconicInShell() {
        return laconic().stream().map(word -> "'" + word + "'").collect(Collectors.joining(" "));
    }
}
