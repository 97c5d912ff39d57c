package laconic.job.code;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Scanner;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Asks the program git about a repository. Where git is missing or fails, no file counts as tracked. */
final class Git {

    private static final long TIMEOUT_SECONDS = 60;

    /** With these, git would answer for another repository than that of the folder. */
    private static final List<String> PLACES = List.of("GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_COMMON_DIR");

    private final Map<String, String> environment;
    private boolean hasFailed;

    Git(Map<String, String> environment) {
        this.environment = environment;
    }

    /** Whether git could not list the files of some repository. */
    boolean hasFailed() {
        return hasFailed;
    }

    /** The names below a folder. Leaves out kinds that never travel by themselves, because data may have a million files. */
    NavigableSet<String> tracked(Path folder) throws IOException {
        NavigableSet<String> names = new TreeSet<>();
        hasFailed |= !ask(folder, List.of("ls-files", "-z"), name -> {
            if (FileKinds.mayHaveReason(name)) {
                names.add(name);
            }
        });
        return names;
    }

    /** The file with the user's patterns for all repositories. It need not exist. */
    Path ignoreList(Path repository) throws IOException {
        List<String> names = new ArrayList<>();
        ask(repository, List.of("config", "-z", "--path", "--get", "core.excludesFile"), names::add);
        return names.isEmpty() ? usualIgnoreList() : repository.resolve(names.getFirst());
    }

    Path usualIgnoreList() {
        String settings = environment.getOrDefault("XDG_CONFIG_HOME", "");
        String home = environment.getOrDefault("HOME", System.getProperty("user.home"));
        return (settings.isEmpty() ? Path.of(home, ".config") : Path.of(settings)).resolve("git/ignore");
    }

    private boolean ask(Path folder, List<String> arguments, Consumer<String> answers) throws IOException {
        List<String> command = new ArrayList<>(List.of("git", "-c", "core.fsmonitor="));
        command.addAll(arguments);
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(folder.toFile()).redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().clear();
        builder.environment().putAll(environment);
        builder.environment().keySet().removeAll(PLACES);
        Path output = Files.createTempFile("laconic-git", null);
        try {
            if (!succeeds(builder.redirectOutput(output.toFile()))) {
                return false;
            }
            try (Scanner words = new Scanner(Files.newInputStream(output), StandardCharsets.UTF_8)) {
                words.useDelimiter("\0").forEachRemaining(answers);
            }
            return true;
        } finally {
            Files.deleteIfExists(output);
        }
    }

    private static boolean succeeds(ProcessBuilder builder) throws InterruptedIOException {
        Process process;
        try {
            process = builder.start();
        } catch (IOException notInstalled) {
            return false;
        }
        try {
            return process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS) && process.exitValue() == 0;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while git ran");
        } finally {
            process.destroyForcibly();
        }
    }
}
