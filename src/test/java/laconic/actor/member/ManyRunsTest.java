package laconic.actor.member;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.TreeMap;
import laconic.actor.host.InjectedFaults;
import laconic.actor.host.Program;
import laconic.actor.host.Programs;
import laconic.experiment.data.Synthetic;
import laconic.math.SeededRandomness;
import laconic.node.Durable;
import laconic.node.server.Participations;
import laconic.objective.Problem;
import laconic.report.metrics.RunOutline;
import laconic.store.WorkerFolders;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that members retain no memory for finished runs, except for lists of the newest. */
class ManyRunsTest {

    private static final int N = 2;
    private static final int DIMENSION = 10_000;

    /** More than any list holds. */
    private static final int FIRST = 40;

    private static final int MORE = 160;

    /** A quarter of one vector of a run. Akka remembers some kilobytes of names for each run, up to a limit. */
    private static final int BYTES_A_RUN_MAX = DIMENSION * Double.BYTES / 4;

    private static final Problem PROBLEM =
            Programs.logistic(Synthetic.classification(10, DIMENSION, new SeededRandomness(5, 1)), N);

    @TempDir
    private Path states;

    private final HttpClient client = HttpClient.newHttpClient();

    private static final Program.Assembler TINY = new Program.Assembler() {
        @Override
        public Program assemble(String text) {
            return new Program(
                    N,
                    false,
                    new TreeMap<>(),
                    Programs.mcm(PROBLEM, 5, 3, 1, Participations.full(N)),
                    RunOutline.unknown(N, false),
                    InjectedFaults.NONE,
                    Durable.Mode.NONE,
                    true);
        }

        @Override
        public String resolve(String text) {
            return text;
        }
    };

    @Tag("long")
    @Test
    @Tag("slow")
    void heapDoesNotGrowWithTheirNumber() throws Exception {
        Members members = new Members(TINY);
        try {
            ClusterMember server = members.start(
                    MemberConfig.Role.SERVER,
                    members.seedPort(0),
                    TINY,
                    new MemberConfig.Recovery(states, 0, Duration.ZERO, WorkerFolders.NONE),
                    ConfigFactory.empty());
            members.worker();
            URI runs = URI.create("http://127.0.0.1:" + server.httpPort() + "/runs");
            run(runs, FIRST);
            long before = heap();
            run(runs, MORE);
            Awaitility.await("bytes of each run that stay")
                    .atMost(Duration.ofMinutes(5))
                    .until(() -> (heap() - before) / MORE, stay -> stay < BYTES_A_RUN_MAX);
        } finally {
            members.stop();
        }
    }

    private void run(URI runs, int count) throws Exception {
        for (int k = 0; k < count; k++) {
            HttpRequest submission = HttpRequest.newBuilder(runs)
                    .header("Content-Type", "application/hocon")
                    .POST(HttpRequest.BodyPublishers.ofString("name = many"))
                    .build();
            String answer = Awaitility.await("a server that takes so many a second")
                    .atMost(Duration.ofMinutes(5))
                    .pollDelay(Duration.ZERO)
                    .until(
                            () -> client.send(submission, HttpResponse.BodyHandlers.ofString()),
                            reply -> reply.statusCode() != HttpURLConnection.HTTP_UNAVAILABLE)
                    .body();
            String run = new ObjectMapper().readTree(answer).get("run").asText();
            URI one = URI.create(runs + "/" + run);
            Awaitility.await()
                    .atMost(Duration.ofMinutes(5))
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(5))
                    .until(() -> !ask(HttpRequest.newBuilder(one)).get("active").asBoolean());
        }
    }

    private JsonNode ask(HttpRequest.Builder request) throws IOException, InterruptedException {
        return new ObjectMapper()
                .readTree(client.send(request.build(), HttpResponse.BodyHandlers.ofString())
                        .body());
    }

    private static long heap() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
