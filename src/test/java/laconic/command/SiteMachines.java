package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import laconic.ChildProcess;
import laconic.script.process.PythonScripts;

/** The processes of a run by token. Each machine has a folder with its name, which holds the script, its state and its terminal's text. */
final class SiteMachines implements AutoCloseable {

    static final Duration TIMEOUT = Duration.ofMinutes(4);

    private final Path directory;
    private final String scriptName;
    private final String script;
    private final Map<String, String> variables = new HashMap<>();
    private final List<Process> processes = new ArrayList<>();
    private final List<String> names = new ArrayList<>();

    SiteMachines(Path directory, String scriptName, String script) {
        this.directory = directory;
        this.scriptName = scriptName;
        this.script = script;
    }

    /** For the machines that start from now on. */
    void set(String variable, String value) {
        variables.put(variable, value);
    }

    /** Starts the first machine. */
    void invite(String name, String options) throws IOException, InterruptedException {
        PythonScripts.assumePython("torch");
        String address;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            address = "127.0.0.1:" + free.getLocalPort();
        }
        start(name, ("--invite " + address + " " + options).split(" "));
    }

    void join(String name) throws IOException {
        start(name, "--token", token());
    }

    private void start(String name, String... options) throws IOException {
        Path folder = Files.createDirectories(directory.resolve(name));
        Files.writeString(folder.resolve(scriptName), script);
        List<String> command = new ArrayList<>(ChildProcess.laconic("join", "--name", name, "--set", "name=train"));
        command.addAll(List.of(options));
        command.add(scriptName);
        ProcessBuilder program = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("terminal").toFile());
        program.environment().put("LACONIC_STATE", folder.resolve("state").toString());
        program.environment().putAll(variables);
        if (command.contains("--no-training")) {
            program.environment()
                    .put("LACONIC_PYTHON", folder.resolve("no-python").toString());
        }
        processes.add(program.start());
        names.add(name);
    }

    String terminal(String name) throws IOException {
        return Files.readString(directory.resolve(name).resolve("terminal"));
    }

    String token() throws IOException {
        return printed(names.get(0), "LACONIC_TOKEN=(\\S+) .*train\\.py");
    }

    /** The address of the live page, as the machine prints it. */
    String page(String name) throws IOException {
        return printed(name, "page is at (http://\\S+)\\s");
    }

    private String printed(String name, String expression) throws IOException {
        Pattern pattern = Pattern.compile(expression);
        Process process = processes.get(names.indexOf(name));
        await().atMost(TIMEOUT)
                .until(() ->
                        !process.isAlive() || pattern.matcher(terminal(name)).find());
        Matcher found = pattern.matcher(terminal(name));
        assertThat(found.find()).as(terminal(name)).isTrue();
        return found.group(1);
    }

    /** Waits until this machine's newest command has ended. */
    int exitCode(String name) throws IOException, InterruptedException {
        Process process = processes.get(names.lastIndexOf(name));
        assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .as(terminal(name))
                .isTrue();
        return process.exitValue();
    }

    /** Waits until all machines have ended. */
    List<Integer> exitCodes() throws IOException, InterruptedException {
        for (int k = 0; k < processes.size(); k++) {
            boolean hasEnded = processes.get(k).waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(hasEnded).as(terminal(names.get(k))).isTrue();
        }
        return processes.stream().map(Process::exitValue).toList();
    }

    @Override
    public void close() {
        for (Process process : processes) {
            List<ProcessHandle> scripts = process.descendants().toList();
            process.destroyForcibly().onExit().join();
            scripts.forEach(ProcessHandle::destroyForcibly);
        }
    }
}
