package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import laconic.ChildProcess;
import laconic.script.process.PythonScripts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plants marks at two sites of a run by token, and searches each machine's files, its terminal, and all that its script receives. */
@Tag("long")
class SitePrivacyTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final Pattern MARK = Pattern.compile("mark of (north|south) in [a-z]+;");

    /** Each site fails once on a row, and returns with the other site's position. */
    private static final String SCRIPT = """
            import os, time, torch, laconic
            from laconic._channel.channel import Channel

            def recorded(channel, receive=Channel.receive):
                message = receive(channel)
                with open("received", "a") as file:
                    print(message, file=file)
                return message

            def mark(place):
                return f"mark of {site} in {place};"

            def marked(place):
                return torch.frombuffer(bytearray(mark(place).ljust(32), "ascii"), dtype=torch.float32).clone()

            Channel.receive, site = recorded, os.path.basename(os.getcwd())
            print(mark("start"))
            model = torch.nn.Linear(1, 1)
            model.own_head = torch.nn.Parameter(marked("parameter"))
            model.register_buffer("own_scale", marked("buffer"))
            optimizer, notes = torch.optim.Adam(model.parameters()), {"text": mark("state")}
            loader = torch.utils.data.DataLoader([mark("rows")] * 100, 2, shuffle=True)
            with laconic.sync(model, optimizer, state={"notes": notes}, data="own", site=site, local=["own_*"]) as run:
                for epoch in run.epochs(6):
                    print(mark("output"), notes)
                    for rows in run.shard(loader):
                        returned = site == "south" or os.path.exists("../south/returned")
                        if os.path.exists("failed"):
                            open("returned", "w").close()
                        elif epoch and returned:
                            open("failed", "w").close()
                            raise ValueError(mark("error") + rows[0])
                        (model(torch.ones(1)) + 0 * model.own_head.sum()).backward()
                        time.sleep(0.02)
                        optimizer.step()
            print(mark("end"))
            """;

    @TempDir
    private Path directory;

    private final List<Process> machines = new ArrayList<>();

    @AfterEach
    void endAll() {
        machines.forEach(each -> each.destroyForcibly().onExit().join());
    }

    private void join(String site, String... words) throws IOException {
        Path folder = Files.createDirectory(directory.resolve(site));
        Files.writeString(folder.resolve("train.py"), SCRIPT);
        List<String> command = new ArrayList<>(ChildProcess.laconic("join"));
        command.addAll(List.of(words));
        ProcessBuilder program = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("terminal").toFile());
        program.environment().put("LACONIC_STATE", folder.resolve("state").toString());
        if (command.contains("--no-training")) {
            program.environment()
                    .put("LACONIC_PYTHON", folder.resolve("no-python").toString());
        }
        machines.add(program.start());
    }

    private String terminal(String site) throws IOException {
        return Files.readString(directory.resolve(site).resolve("terminal"));
    }

    private Set<String> marksIn(String path) throws IOException {
        Set<String> marks = new TreeSet<>();
        try (Stream<Path> files = Files.walk(directory.resolve(path))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String text = Files.readString(file, StandardCharsets.ISO_8859_1);
                MARK.matcher(text).results().forEach(each -> marks.add(each.group()));
            }
        }
        return marks;
    }

    /** Runs the first machine with these options, and the other sites with its token. */
    private void train(String first, String options, String... others) throws Exception {
        PythonScripts.assumePython("torch");
        String address;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            address = "127.0.0.1:" + free.getLocalPort();
        }
        join(first, ("--invite " + address + " " + options + " train.py").split(" "));
        await().atMost(TIMEOUT).until(() -> terminal(first).matches("(?s).*--token \\S+ train.py.*"));
        for (String site : others) {
            join(site, "--token", terminal(first).split("--token ")[1].split(" ")[0], "train.py");
        }
        for (Process machine : machines) {
            boolean hasEnded = machine.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(hasEnded).as(terminal(first) + terminal("south")).isTrue();
        }
    }

    @Test
    @Tag("slow")
    void aFirstMachineWithoutPythonGetsTheModelAndNoMark() throws Exception {
        train("rented", "--no-training --members 2 --out run", "north", "south");

        // A run passes on the code of a script's first error, also after a restart.
        assertThat(machines).as(terminal("rented")).allMatch(each -> each.exitValue() == 1);
        assertThat(directory.resolve("rented/run/model.safetensors")).isNotEmptyFile();
        assertThat(terminal("rented")).contains("finished after").doesNotContain("were lost when");
        assertThat(marksIn("rented")).isEmpty();
    }

    @Test
    void noMarkReachesAnotherMachineThroughRestarts() throws Exception {
        train("north", "--members 2", "south");

        for (String site : List.of("north", "south")) {
            assertThat(terminal(site)).contains("in start;", "in output;", "in error;", "in rows;", "in end;");
            assertThat(marksIn(site)).hasSize(8).allMatch(mark -> mark.contains(site));
            assertThat(marksIn(site + "/site-models")).hasSize(2);
            assertThat(directory.resolve(site + "/received")).content().contains("param_groups");
        }
        assertThat(marksIn("north/runs")).isEmpty();
    }
}
