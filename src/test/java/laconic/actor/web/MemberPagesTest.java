package laconic.actor.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import laconic.network.ClusterException;
import laconic.process.PageKey;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a member's HTTP routes: metrics, static pages, liveness and readiness. */
class MemberPagesTest {

    private static final Map<String, MemberPages.Content> CONTENTS =
            Map.of("/page", new MemberPages.Content("text/html; charset=utf-8", () -> "<p>a page"));

    private final AtomicBoolean ready = new AtomicBoolean();
    private final HttpClient client = HttpClient.newHttpClient();
    private WebServer server;

    @BeforeEach
    void start() throws Exception {
        server = new WebServer(
                new InetSocketAddress("127.0.0.1", 0),
                null,
                new MemberPages(() -> "laconic_loss 0.5\n", ready::get, CONTENTS));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private HttpResponse<String> request(String method, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path))
                .method(method, HttpRequest.BodyPublishers.ofString("<b>secret</b>"))
                .build();
        return client.send(request, HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void servesMetricsAsPrometheusText() throws Exception {
        HttpResponse<String> response = request("GET", "/metrics");
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("Content-Type")).contains("text/plain; version=0.0.4; charset=utf-8");
        assertThat(response.body()).isEqualTo("laconic_loss 0.5\n");
    }

    @Test
    void servesContentsThatMayLoadNothingFromElsewhere() throws Exception {
        HttpResponse<String> response = request("GET", "/page");
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.body()).isEqualTo("<p>a page");
        assertThat(response.headers().firstValue("Content-Type")).contains("text/html; charset=utf-8");
        assertThat(response.headers().firstValue("Content-Security-Policy").orElseThrow())
                .startsWith("default-src 'none'; script-src 'self'");
        assertThat(response.headers().firstValue("X-Content-Type-Options")).contains("nosniff");
    }

    @Test
    void withAKeyOnlyMetricsAndHealthAreOpen() throws Exception {
        server.close();
        server = new WebServer(
                new InetSocketAddress("127.0.0.1", 0),
                null,
                new MemberPages(() -> "laconic_loss 0.5\n", () -> true, CONTENTS, new PageKey("k3y")));

        for (String path : List.of("/metrics", "/alive", "/ready", "/k3y/metrics", "/k3y/page", "/k3y//page")) {
            assertThat(request("GET", path).statusCode()).as(path).isEqualTo(200);
        }
        for (String path : List.of("/", "/page", "/k3/page", "/k3yy/page", "/K3Y/page", "/page/k3y/", "/page?k3y")) {
            HttpResponse<String> response = request("GET", path);
            assertThat(response.statusCode()).as(path).isEqualTo(403);
            assertThat(response.body()).doesNotContain("a page", "k3y");
        }
    }

    @Test
    void isAliveAtOnceAndReadyWhenMarkedReady() throws Exception {
        assertThat(request("GET", "/alive").statusCode()).isEqualTo(200);
        assertThat(request("GET", "/ready").statusCode()).isEqualTo(503);
        ready.set(true);
        assertThat(request("GET", "/ready").statusCode()).isEqualTo(200);
    }

    @Tag("long")
    @Test
    void answersWhileOthersDoNotEndTheirRequests() throws Exception {
        List<Socket> slow = new ArrayList<>();
        try {
            for (int k = 0; k < 300; k++) {
                Socket socket = new Socket("127.0.0.1", server.port());
                socket.getOutputStream().write("GET /alive HTTP/1.1\r\nHost: ".getBytes(StandardCharsets.US_ASCII));
                slow.add(socket);
            }
            assertThat(request("GET", "/alive").statusCode()).isEqualTo(200);
            assertThat(request("GET", "/ready").statusCode()).isEqualTo(503);
            // Whose request takes too long is sent away.
            assertThat(slow.get(0).getInputStream().read()).isEqualTo(-1);
        } finally {
            for (Socket socket : slow) {
                socket.close();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"POST", "PUT", "DELETE", "OPTIONS", "TRACE", "PATCH"})
    void refusesOtherMethods(String method) throws Exception {
        HttpResponse<String> response = request(method, "/metrics");
        assertThat(response.statusCode()).isEqualTo(405);
        assertThat(response.headers().firstValue("Allow")).contains("GET, HEAD");
        assertThat(response.body()).isEqualTo("GET or HEAD\n");
    }

    /** As monitors and load balancers ask. */
    @Test
    void answersHeadWithoutTheBody() throws Exception {
        HttpResponse<String> response = request("HEAD", "/metrics/");
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("Content-Length")).contains("17");
        assertThat(response.body()).isEmpty();
        assertThat(request("HEAD", "/ready").statusCode()).isEqualTo(503);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/metrics/x", "/secret", "/ready?x=secret", "/../alive"})
    void answersHoldNothingOfTheRequest(String path) throws Exception {
        HttpResponse<String> response = request("GET", path);
        assertThat(response.statusCode()).isIn(404, 503);
        assertThat(response.body() + response.headers().map()).doesNotContain("secret");
    }

    @Test
    void saysThatAPortIsInUse() {
        InetSocketAddress taken = new InetSocketAddress("127.0.0.1", server.port());
        assertThatThrownBy(() -> new WebServer(taken, null, request -> null)).isInstanceOf(BindException.class);
    }

    /** With the port bound first, the port in use would be the error. */
    @Test
    void readsItsCertificateBeforeItBindsThePort(@TempDir Path empty) {
        InetSocketAddress taken = new InetSocketAddress("127.0.0.1", server.port());
        assertThatThrownBy(() -> new WebServer(taken, empty, request -> null)).isInstanceOf(ClusterException.class);
    }

    @Test
    void aLastScrapeIsAwaitedOnlyIfSomebodyHasBeenScraping() {
        AtomicLong now = new AtomicLong();
        Scrapes scrapes = new Scrapes(now::get);
        assertThat(scrapes.next()).isDone();

        scrapes.serve(() -> "running");
        CompletableFuture<Void> last = scrapes.next();
        assertThat(last).isNotDone();
        assertThat(scrapes.serve(() -> "failed")).isEqualTo("failed");
        assertThat(last).isDone();

        now.set(TimeUnit.MINUTES.toNanos(2));
        assertThat(scrapes.next()).isDone();
    }
}
