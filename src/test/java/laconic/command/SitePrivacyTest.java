package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plants marks at two sites of a run by token, and searches each machine's files, its terminal, its page, and all that its script receives, and the output of status and logs. */
@Tag("long")
class SitePrivacyTest {

    private static final Pattern MARK = Pattern.compile("mark of (north|south) in [a-z]+;");
    private static final String ERROR_LINE = "an error whose text stays at its site";

    /** Each site fails once on a row, and returns with the other site's position. While the file "hold" exists, the run then crawls. */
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
                        is_held = os.path.exists("../hold") and os.path.exists("../north/returned")
                        time.sleep(1 if is_held else 0.02)
                        laconic.log(loss=0.5, batch_rows=float(len(rows)))
                        optimizer.step()
            print(mark("end"))
            """;

    @TempDir
    private Path directory;

    private SiteMachines machines;
    private final ExecutorService followers = Executors.newCachedThreadPool();

    @BeforeEach
    void prepare() {
        machines = new SiteMachines(directory, "train.py", SCRIPT);
    }

    @AfterEach
    void endAll() {
        followers.shutdownNow();
        machines.close();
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

    @Test
    @Tag("slow")
    void aFirstMachineWithoutPythonGetsTheModelAndNoMark() throws Exception {
        machines.invite("rented", "--no-training --members 2 --out run");
        machines.join("north");
        machines.join("south");

        // A run passes on the code of a script's first error, also after a restart.
        assertThat(machines.exitCodes()).as(machines.terminal("rented")).containsOnly(1);
        assertThat(directory.resolve("rented/run/model.safetensors")).isNotEmptyFile();
        assertThat(machines.terminal("rented")).contains("finished after").doesNotContain("were lost when");
        assertThat(marksIn("rented")).isEmpty();
    }

    @Test
    void noMarkReachesAnotherMachineThroughRestarts() throws Exception {
        Path hold = Files.createFile(directory.resolve("hold"));
        machines.invite("north", "--members 2 --out run");
        machines.join("south");
        String token = machines.token();
        Future<String> log = followers.submit(() -> output("logs", "--follow", "--token", token));
        Future<String> numbers = followers.submit(() -> output("logs", "--follow", "--numbers", "--token", token));

        await().atMost(SiteMachines.TIMEOUT).until(() -> Files.exists(directory.resolve("north/returned")));
        assertPagesHaveNoMark();
        assertStatusHasNoMark(token);
        assertOwnerGetsNoOutput();
        Files.delete(hold);
        machines.exitCodes();

        assertThat(log.get())
                .contains(ERROR_LINE, "north starts its script again", "south starts its script again")
                .doesNotContainPattern(MARK);
        assertThat(numbers.get())
                .contains("\"worker\":0", "\"worker\":1", "\"batch_rows\":2.0")
                .doesNotContainPattern(MARK);
        for (String site : List.of("north", "south")) {
            assertThat(machines.terminal(site)).contains("in start;", "in output;", "in error;", "in rows;", "in end;");
            assertThat(marksIn(site)).hasSize(8).allMatch(mark -> mark.contains(site));
            assertThat(marksIn(site + "/site-models")).hasSize(2);
            assertThat(directory.resolve(site + "/received")).content().contains("param_groups");
        }
        assertThat(marksIn("north/run")).isEmpty();
    }

    private void assertPagesHaveNoMark() throws IOException {
        for (String site : List.of("north", "south")) {
            String page = machines.page(site);
            String job = await().atMost(SiteMachines.TIMEOUT)
                    .until(
                            () -> fetch(page + "/job.json"),
                            text -> text.contains("batch_rows") && text.contains("north starts its script again"));
            assertThat(job)
                    .contains("\"site\":\"north\"", "\"site\":\"south\"", ERROR_LINE)
                    .doesNotContainPattern(MARK);
            assertThatThrownBy(() -> fetch(page.replaceFirst("\\w+/$", "job.json")))
                    .hasMessageContaining("403");
            assertThat(fetch(page + "/live.json")).contains("the first machine").doesNotContainPattern(MARK);
        }
    }

    private static void assertStatusHasNoMark(String token) {
        assertThat(output("status", "--token", token))
                .contains("north", "south", "leader")
                .doesNotContainPattern(MARK);
        assertThat(output("status", "--json", "--token", token))
                .contains("\"site\":\"north\"", "\"site\":\"south\"")
                .doesNotContainPattern(MARK);
    }

    private void assertOwnerGetsNoOutput() {
        for (int worker = 0; worker < 2; worker++) {
            Cli logs = Cli.run("logs", "--worker", worker, "--invitation", directory.resolve("north/run"));
            assertThat(logs.out() + logs.err())
                    .containsPattern("output stays (at its site|on its machine)")
                    .doesNotContainPattern(MARK);
        }
    }

    /** All that a successful command prints. */
    private static String output(Object... words) {
        Cli command = Cli.run(words);
        assertThat(command.code()).as(command.err()).isZero();
        return command.out() + command.err();
    }

    private static String fetch(String address) throws IOException {
        try (InputStream in = URI.create(address).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
