package laconic.research.bench;

import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import laconic.experiment.BadInputException;
import laconic.process.Scripts;

/** Starts the child processes of benchmarks, and limits the wait for them. */
final class Children {

    /** Far longer than a measurement takes. */
    static final Duration PATIENCE = Duration.ofMinutes(30);

    /** Reads from a child, or waits for its end. */
    interface Wait<T> {
        T get() throws IOException, InterruptedException;
    }

    private Children() {}

    /** A JVM with this one's options and class path. */
    static ProcessBuilder java(Class<?> main, String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command);
    }

    /** Runs a Python with PyTorch for a benchmark, and returns the numbers of its last line. */
    static double[] numbersOfPython(String benchmark, Object... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(Scripts.beside(Path.of("")).python());
        Arrays.stream(arguments).map(String::valueOf).forEach(command::add);
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = await(process, "PyTorch", PATIENCE, () -> {
            byte[] printed = process.getInputStream().readAllBytes();
            process.waitFor();
            return new String(printed, StandardCharsets.UTF_8).strip();
        });
        String last = output.substring(output.lastIndexOf('\n') + 1);
        if (process.exitValue() != 0) {
            throw new BadInputException("bench " + benchmark + " needs a " + command.get(0)
                    + " with PyTorch, or LACONIC_PYTHON names one: " + last);
        }
        return Arrays.stream(last.split(" ")).mapToDouble(Double::parseDouble).toArray();
    }

    /** At the limit, kills the child and its descendants. That ends the wait, and this method throws. */
    static <T> T await(Process child, String name, Duration limit, Wait<T> wait)
            throws IOException, InterruptedException {
        CompletableFuture<Void> answered = new CompletableFuture<>();
        answered.orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS).exceptionally(late -> {
            child.descendants().forEach(ProcessHandle::destroyForcibly);
            child.toHandle().destroyForcibly();
            return null;
        });
        try {
            return wait.get();
        } finally {
            if (!answered.complete(null)) {
                throw new IOException(name + " has not answered within " + limit.toSeconds() + " s, and was killed");
            }
        }
    }

    /** The numbers that a benchmark's Python script prints. The script is a resource with the benchmark's name. */
    static double[] numbersOfScript(String name, int first, int second) throws IOException, InterruptedException {
        try (InputStream script = Children.class.getResourceAsStream(name + ".py")) {
            return numbersOfPython(
                    name, "-c", new String(script.readAllBytes(), StandardCharsets.UTF_8), first, second);
        }
    }
}
