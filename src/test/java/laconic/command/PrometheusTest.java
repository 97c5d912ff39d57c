package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import laconic.Ports;
import laconic.actor.member.ClusterMember;
import laconic.actor.member.Members;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.job.setup.ClusterProgram;
import laconic.process.Scripts;
import laconic.script.process.PythonScripts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that every dashboard and alert expression has data when a real Prometheus scrapes a real cluster. A server and two members run a
 * server method, a training loop and gossip. Skipped without {@code prometheus} on the PATH or as a system property.
 */
class PrometheusTest {

    /** Only an upper bound: polling ends as soon as the condition holds. */
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /** What a comparison of an alert is about, however it comes out: {@code a > b} becomes {@code a > bool b}. */
    private static final Pattern COMPARISON = Pattern.compile("(==|<|>) ([0-9.]+)(?= and |$)");

    /** Meters without a number in these runs: there is no test set and no certificate, and nothing is written to disk. */
    private static final Pattern NUMBERLESS =
            Pattern.compile("laconic_(accuracy|certificate_left|checkpoint_age|checkpoint_size)");

    /** The runs must last for several scrapes. With a slow link they leave the processor to other tests meanwhile. */
    private static final String WITH_A_SERVER = """
            name = with-a-server, seed = 1, workers = 6
            problem { type = logistic, data { type = synthetic, rows = 600, features = 50 }, l2 = 1e-3, batch = 5 }
            method { type = mcm, step = 0.05, up { type = qsgd, levels = 4 }, down { type = qsgd, levels = 4 } }
            evaluate { every = 20 }
            faults.slow = [{ nodes = [worker-1], delay = 40ms }]
            stop { seconds = 12 }
            """;

    private static final String WITH_PEERS = """
            name = with-peers, seed = 1, workers = 6
            problem { type = logistic, data { type = synthetic, rows = 600, features = 50 }, l2 = 1e-3, batch = 1 }
            method { type = choco-sgd, step = 0.05, consensus-step = 0.1, gossip { type = top-k, ratio = 0.1 } }
            topology { type = ring }
            evaluate { every = 50 }
            faults.slow = [{ nodes = [worker-1], delay = 40ms }]
            stop { seconds = 20 }
            """;

    /** It trains until the run is stopped. */
    private static final String LOOP = """
            import time, laconic, torch
            model = torch.nn.Linear(20, 1)
            optimizer = torch.optim.SGD(model.parameters(), 0.01)
            with laconic.sync(model, optimizer, pace="own") as run:
                for epoch in run.epochs(10**5):
                    for x in run.shard(torch.utils.data.DataLoader(torch.ones(800, 20), 4)):
                        loss = (model(x + torch.randn(20)) ** 2).mean()
                        loss.backward()
                        optimizer.step()
                        optimizer.zero_grad()
                        laconic.log(loss=loss, tokens=80)
                        time.sleep(0.05)
            """;

    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient client = HttpClient.newHttpClient();
    private final Members members = new Members(new ClusterProgram(false, false, null));
    private final List<Thread> submissions = new ArrayList<>();
    private Process prometheus;

    @TempDir
    private Path directory;

    @AfterEach
    void stopEverything() throws InterruptedException {
        if (prometheus != null) {
            prometheus.destroy();
            prometheus.waitFor();
        }
        for (Thread submission : submissions) {
            submission.interrupt();
            submission.join();
        }
        members.stop();
    }

    @Test
    @Tag("long")
    @Tag("slow")
    void everyExpressionOfPanelsAndAlertsHasData() throws Exception {
        Path binary = prometheusBinary();
        PythonScripts.assumePython("torch");
        Path loop = Files.writeString(directory.resolve("loop.py"), LOOP);
        Scripts scripts = Scripts.only(String.join(" ", PythonScripts.PYTHON), directory);
        int port = start(
                binary,
                List.of(
                        members.server(),
                        members.worker(new ClusterProgram(true, false, scripts)),
                        members.worker(new ClusterProgram(true, false, scripts))));
        Map<String, String> missing = expressions();
        assertThat(missing).hasSizeGreaterThan(60);
        // On a busy machine a run may be over before all that it reports has been scraped twice.
        long end = System.nanoTime() + TIMEOUT.toNanos();
        for (int k = 0; !missing.isEmpty() && System.nanoTime() < end; k++) {
            CompletableFuture<Void> run = submit(
                    switch (k % 4) {
                        case 0 -> WITH_A_SERVER;
                        case 1 -> ofLoop(loop, "local { steps = 4, delay = auto }, method.type = sgd");
                        case 2 -> WITH_PEERS;
                        default -> ofLoop(loop, "topology.type = ring");
                    });
            pollForData(port, missing, () -> run.isDone() || missing.isEmpty());
            run.getNow(null); // throws what a run failed with
        }
        assertThat(missing).as("expressions without data").isEmpty();
        JsonNode rules = get(port, "/api/v1/rules").at("/data/groups/0/rules");
        assertThat(rules)
                .hasSizeGreaterThan(10)
                .allMatch(rule -> rule.get("health").asText().equals("ok"));
        assertThat(firing(rules)).as("alerts that fire in a healthy cluster").isEmpty();
    }

    /** A cluster takes a script's experiment with the model's layers. */
    private static String ofLoop(Path script, String rounds) {
        String keys = rounds + ", workers = 2, stop.seconds = 25, problem { type = process, script = loop.py }";
        try (Trial trial = Trial.of(Experiment.parse(keys, "the loop", script.getParent(), List.of()))) {
            return trial.experiment().text().replace(script.toString(), "loop.py");
        }
    }

    private static List<String> firing(JsonNode rules) {
        List<String> names = new ArrayList<>();
        rules.forEach(rule -> {
            if (rule.get("state").asText().equals("firing")) {
                names.add(rule.get("name").asText());
            }
        });
        // One machine has no network whose bits were dear.
        names.remove("LaconicCompressionDoesNotPay");
        return names;
    }

    /** Asks again and again for what is missing, until then. */
    private void pollForData(int port, Map<String, String> missing, BooleanSupplier until) {
        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(500)).until(() -> {
            for (String where : List.copyOf(missing.keySet())) {
                if (hasData(port, missing.get(where))) {
                    missing.remove(where);
                }
            }
            return until.getAsBoolean();
        });
    }

    private boolean hasData(int port, String expression) throws Exception {
        JsonNode result = get(port, "/api/v1/query?query=" + URLEncoder.encode(expression, StandardCharsets.UTF_8))
                .at("/data/result");
        for (JsonNode sample : result) {
            if (!sample.at("/value/1").asText().equals("NaN")) {
                return true;
            }
        }
        return false;
    }

    private JsonNode get(int port, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .build();
        HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return JSON.readTree(response.body());
    }

    /** All expressions by location, except those of meters without a number, and the parts that exclude data. */
    private static Map<String, String> expressions() throws Exception {
        Map<String, String> expressions = new TreeMap<>();
        try (Stream<Path> files = Files.list(Path.of("dashboards"))) {
            for (Path file : files.filter(it -> it.toString().endsWith(".json")).toList()) {
                for (JsonNode panel : JSON.readTree(file.toFile()).get("panels")) {
                    for (JsonNode target : panel.get("targets")) {
                        expressions.put(
                                file.getFileName() + ": " + panel.get("title").asText() + " "
                                        + target.get("refId").asText(),
                                target.get("expr")
                                        .asText()
                                        .replace("$__rate_interval", "20s")
                                        .replace("$cluster", ".*"));
                    }
                }
            }
        }
        List<String> alerts = Files.readAllLines(Path.of("dashboards", "alerts.yml"));
        for (int line = 0; line < alerts.size(); line++) {
            String text = alerts.get(line).strip();
            if (text.startsWith("expr: ")) {
                expressions.put(
                        "alerts.yml: " + (line + 1),
                        COMPARISON
                                .matcher(text.substring(6).replaceAll(" unless .*", ""))
                                .replaceAll("$1 bool $2"));
            }
        }
        expressions.values().removeIf(it -> NUMBERLESS.matcher(it).find());
        // A permanent cluster has no election and no keeper. The lab's test_kubernetes.py asks for these panels.
        expressions.values().removeIf(it -> it.matches(".*laconic_(leader|standbys|keeper).*"));
        return expressions;
    }

    private CompletableFuture<Void> submit(String experiment) {
        CompletableFuture<Void> end = new CompletableFuture<>();
        Thread thread = new Thread(() -> {
            try {
                Members.run(members.seed(), 2, experiment, report -> {}, notice -> {});
                end.complete(null);
            } catch (Exception e) {
                end.completeExceptionally(e);
            }
        });
        submissions.add(thread);
        thread.start();
        return end;
    }

    /** Starts it with the shipped configuration on the members' ports; its own port. */
    private int start(Path binary, List<ClusterMember> scraped) throws Exception {
        String targets = scraped.stream()
                .map(member -> "\"127.0.0.1:" + member.metricsPort() + "\"")
                .collect(Collectors.joining(", "));
        String shipped = Files.readString(Path.of("dashboards", "prometheus.yml"));
        String ours = shipped.replaceAll("targets: \\[.*]", "targets: [" + targets + "]")
                .replace("scrape_interval: 5s", "scrape_interval: 1s")
                .replace("evaluation_interval: 5s", "evaluation_interval: 2s");
        assertThat(ours).contains(targets).doesNotContain("956");
        Files.writeString(directory.resolve("prometheus.yml"), ours);
        Files.copy(Path.of("dashboards", "alerts.yml"), directory.resolve("alerts.yml"));
        int port = Ports.reserve();
        prometheus = new ProcessBuilder(
                        binary.toString(),
                        "--config.file=" + directory.resolve("prometheus.yml"),
                        "--storage.tsdb.path=" + directory.resolve("data"),
                        "--web.listen-address=127.0.0.1:" + port)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("prometheus.log").toFile())
                .start();
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> get(port, "/api/v1/status/config")
                        .get("status")
                        .asText()
                        .equals("success"));
        return port;
    }

    private static Path prometheusBinary() {
        Optional<Path> binary = Stream.concat(
                        Stream.ofNullable(System.getProperty("prometheus")),
                        Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                                .map(folder -> folder + "/prometheus"))
                .map(Path::of)
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(binary.isPresent(), "prometheus is neither on the PATH nor named by -Dprometheus=FILE");
        return binary.get();
    }
}
