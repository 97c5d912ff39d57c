package laconic;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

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
}
