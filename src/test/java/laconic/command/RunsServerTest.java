package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import laconic.Ports;
import laconic.actor.member.ClusterMember;
import laconic.actor.member.MemberConfig;
import laconic.job.setup.ClusterProgram;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the HTTP API for runs: a client submits a run, disconnects and later fetches the run directory. */
class RunsServerTest {

    private static final String EXPERIMENT = """
            name = by-http, seed = 3, workers = 3
            problem { type = logistic, data { type = synthetic, rows = 60, features = 5 }, l2 = 0.01, batch = 4 }
            method { type = mcm, up { type = qsgd, levels = 4 }, down { type = qsgd, levels = 4 } }
            evaluate { every = 10 }
            stop { rounds = 50 }
            """;

    @TempDir
    private Path directory;

    private final HttpClient client = HttpClient.newHttpClient();
    private final List<ClusterMember> workers = new ArrayList<>();
    private String seeds;
    private ClusterMember server;

    @BeforeEach
    void startMembers() throws Exception {
        String port = Integer.toString(Ports.reserve());
        seeds = ", seeds = [\"127.0.0.1:" + port
                + "\"]\nakka.cluster.failure-detector.acceptable-heartbeat-pause = 5m\n";
        server = member(
                "role = server, http-port = 0, state = \"" + directory.resolve("state") + "\", port = " + port + seeds);
        startWorker();
    }

    private void startWorker() throws Exception {
        workers.add(member("role = worker, port = 0" + seeds));
    }

    private ClusterMember member(String settings) throws Exception {
        Path file = Files.writeString(directory.resolve("member.conf"), settings);
        MemberConfig config = MemberConfig.read(file);
        boolean hosts = config.role() != MemberConfig.Role.SERVER;
        return ClusterMember.start(config, "test", new ClusterProgram(hosts, !hosts, null));
    }

    @AfterEach
    void stopMembers() {
        workers.add(server);
        workers.forEach(ClusterMember::leave);
        workers.forEach(ClusterMember::await);
    }

    private HttpResponse<byte[]> ask(String method, String path, String type, String body) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.httpPort() + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        return client.send(request.header("Content-Type", type).build(), HttpResponse.BodyHandlers.ofByteArray());
    }

    /** The path of the new run. */
    private String submitted(int members, String experiment) throws Exception {
        HttpResponse<byte[]> answer = ask("POST", "/runs?members=" + members, "application/hocon", experiment);
        assertThat(answer.statusCode()).as(text(answer)).isEqualTo(201);
        return "/runs/" + new ObjectMapper().readTree(answer.body()).get("run").asText();
    }

    private void untilEnded(String path) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(5))
                .until(() -> !run(path).get("active").asBoolean());
    }

    private Map<String, String> directory(String path) throws Exception {
        return unzipped(ask("GET", path + "/directory", "text/plain", "").body());
    }

    /** The digest of the same experiment in one JVM. */
    private JsonNode digestHere(String experiment) throws IOException {
        Path conf = Files.writeString(directory.resolve("here.conf"), experiment);
        Path out = directory.resolve("here" + experiment.hashCode());
        assertThat(Cli.run("run", conf, "--out", out, "--quiet").code()).isZero();
        return new ObjectMapper().readTree(out.resolve("summary.json").toFile()).get("digest");
    }

    private static String text(HttpResponse<byte[]> response) {
        return new String(response.body(), StandardCharsets.UTF_8);
    }

    private JsonNode run(String path) throws Exception {
        return new ObjectMapper().readTree(ask("GET", path, "text/plain", "").body());
    }

    private static Map<String, String> unzipped(byte[] bytes) throws IOException {
        Map<String, String> files = new TreeMap<>();
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(bytes))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                files.put(entry.getName(), new String(zip.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return files;
    }

    @Test
    void aRunIsSubmittedAndItsDirectoryFetched() throws Exception {
        String path = submitted(1, EXPERIMENT);

        untilEnded(path);
        assertThat(run("/runs").findValuesAsText("run")).containsExactly(path.substring("/runs/".length()));
        assertThat(run(path).get("state").asText()).isEqualTo("stopped: rounds");
        Map<String, String> files = directory(path);
        assertThat(files).containsKeys("report.html", "rounds.csv", "model.safetensors", "experiment.conf");

        assertThat(directory(path))
                .as("fetched again: nothing in it is of the time of the fetch")
                .isEqualTo(files);
        HttpResponse<byte[]> cancelled = ask("DELETE", path, "text/plain", "");
        assertThat(cancelled.statusCode()).as("it had ended").isEqualTo(200);

        assertThat(new ObjectMapper().readTree(files.get("summary.json")).get("digest"))
                .isEqualTo(digestHere(EXPERIMENT));
    }

    @Test
    @Tag("long")
    @Tag("slow")
    void fiveRunsAtOnceShareFourMembers() throws Exception {
        for (int k = 1; k < 4; k++) {
            startWorker();
        }
        Map<String, String> runs = new LinkedHashMap<>();
        for (int seed = 1; seed <= 5; seed++) {
            String experiment = EXPERIMENT.replace("seed = 3", "seed = " + seed);
            runs.put(submitted(2, experiment), experiment);
        }
        for (Map.Entry<String, String> run : runs.entrySet()) {
            untilEnded(run.getKey());
            assertThat(new ObjectMapper()
                            .readTree(directory(run.getKey()).get("summary.json"))
                            .get("digest"))
                    .isEqualTo(digestHere(run.getValue()));
        }
        assertThat(run("/runs").findValuesAsText("run"))
                .as("in the order of their submission")
                .containsExactlyElementsOf(runs.keySet().stream()
                        .map(path -> path.substring("/runs/".length()))
                        .toList());
    }

    /** As programs and people write what means the same. */
    @Test
    void clientsWriteRequestsInTheirOwnWays() throws Exception {
        String named = "# größer\n" + EXPERIMENT;
        for (String type : List.of(
                "application/hocon; charset=utf-8", "Application/HOCON;Charset=\"UTF-8\"", "application/json")) {
            HttpResponse<byte[]> answer = ask("POST", "/runs/", type, named);
            assertThat(answer.statusCode()).as(type + ": " + text(answer)).isEqualTo(201);
        }
        HttpResponse<byte[]> latin = ask("POST", "/runs", "application/hocon; charset=us-ascii", named);
        assertThat(latin.statusCode()).isEqualTo(415);
        assertThat(text(latin)).contains("no text in the charset");

        String path = "/runs/" + run("/runs/").get(0).get("run").asText();
        assertThat(run(path.toUpperCase(Locale.ROOT).replace("/RUNS", "/runs") + "/")
                        .get("name")
                        .asText())
                .isEqualTo("by-http");
        HttpResponse<byte[]> head = ask("HEAD", path, "text/plain", "");
        assertThat(head.statusCode()).isEqualTo(200);
        assertThat(head.body()).isEmpty();
        assertThat(head.headers().firstValueAsLong("Content-Length").orElse(0)).isPositive();
        HttpResponse<byte[]> options = ask("OPTIONS", "/runs", "text/plain", "");
        assertThat(options.statusCode()).isEqualTo(200);
        assertThat(options.headers().firstValue("Allow")).contains("GET, POST, HEAD, OPTIONS");
        untilEnded(path);
    }

    /** By address and by the member's own name; another name may be of a page that wants to reach it through a browser. */
    @ParameterizedTest
    @CsvSource({"127.0.0.1:80, 200", "LocalHost:2580, 200", "10.0.0.7, 200", "[::1]:1, 200", "evil.example.com, 403"})
    @Tag("long")
    void answersToItsOwnNames(String host, int status) throws Exception {
        try (Socket socket = new Socket("127.0.0.1", server.httpPort())) {
            socket.getOutputStream()
                    .write(("GET /runs HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .startsWith("HTTP/1.1 " + status);
        }
    }

    @Test
    void whatIsWrongIsOneSentence() throws Exception {
        HttpResponse<byte[]> bad = ask("POST", "/runs", "application/hocon", EXPERIMENT.replace("seed", "sede"));
        assertThat(text(bad)).startsWith("sede is not a key of an experiment");
        assertThat(bad.statusCode()).isEqualTo(400);
        // A page of elsewhere may send plain text, and nothing else without being allowed to.
        assertThat(ask("POST", "/runs", "text/plain", EXPERIMENT).statusCode()).isEqualTo(415);
        assertThat(ask("GET", "/runs/0000000000000000", "text/plain", "").statusCode())
                .isEqualTo(404);
        assertThat(ask("PUT", "/runs", "text/plain", "").statusCode()).isEqualTo(405);
        assertThat(run("/runs")).isEmpty();
    }
}
