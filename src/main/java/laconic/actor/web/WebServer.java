package laconic.actor.web;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import laconic.compress.coding.Chunks;
import laconic.network.ClusterException;
import laconic.network.tls.TlsCredentials;
import laconic.network.tls.TlsEngines;

/** A small HTTP or HTTPS server. Each request gets its own thread and a time limit, so a slow request blocks no other. */
public final class WebServer implements AutoCloseable {

    /** A request handler. */
    public interface Pages {

        /** @throws Exception whose one-sentence message becomes the error response */
        Answer answer(HttpExchange request) throws Exception;
    }

    /** An HTTP response. */
    public record Answer(int status, String type, Chunks body) {

        Answer(int status, String type, byte[] body) {
            this(status, type, Chunks.of(List.of(body)));
        }

        static Answer text(int status, String type, String text) {
            return new Answer(status, type, text.getBytes(StandardCharsets.UTF_8));
        }

        static Answer sentence(int status, String sentence) {
            return text(status, "text/plain; charset=utf-8", sentence + "\n");
        }
    }

    private static final int BACKLOG = 100;
    private static final int THREADS = 1000;
    private static final int STACK_BYTES = 1 << 18;
    private static final int IDLE_SECONDS = 10;
    private static final String REQUEST_SECONDS = "10";
    private static final String ANSWER_SECONDS = "600";

    static {
        // The JDK's server reads these once, when its class is first used.
        System.getProperties().putIfAbsent("sun.net.httpserver.maxReqTime", REQUEST_SECONDS);
        System.getProperties().putIfAbsent("sun.net.httpserver.maxRspTime", ANSWER_SECONDS);
        System.getProperties().putIfAbsent("sun.net.httpserver.nodelay", "true");
    }

    private final HttpServer server;
    private final ExecutorService threads =
            new ThreadPoolExecutor(0, THREADS, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), task -> {
                Thread thread = new Thread(null, task, "http", STACK_BYTES);
                thread.setDaemon(true);
                return thread;
            });
    private final Pages pages;

    /**
     * Starts serving.
     *
     * @param at host and port; port 0 for any
     * @param tls the member's certificate directory, for mutual TLS; null without TLS
     * @throws IOException if the port is in use or the host is not this machine
     */
    public WebServer(InetSocketAddress at, Path tls, Pages pages) throws IOException, ClusterException {
        this.pages = pages;
        server = tls == null ? HttpServer.create(at, BACKLOG) : secured(at, tls);
        server.setExecutor(threads);
        server.createContext("/", this::serve);
        server.start();
    }

    private static HttpServer secured(InetSocketAddress at, Path tls) throws IOException, ClusterException {
        try {
            SSLContext context = TlsCredentials.read(tls).context(); // A refusal must not leave the port bound.
            HttpsServer secured = HttpsServer.create(at, BACKLOG);
            secured.setHttpsConfigurator(new HttpsConfigurator(context) {
                @Override
                public void configure(HttpsParameters parameters) {
                    parameters.setSSLParameters(TlsEngines.parameters());
                }
            });
            return secured;
        } catch (GeneralSecurityException e) {
            throw ClusterException.badInput("tls: " + e.getMessage(), e);
        }
    }

    public int port() {
        return server.getAddress().getPort();
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            Answer answer;
            try {
                answer = pages.answer(exchange);
            } catch (ClusterException e) {
                answer = Answer.sentence(e.exitCode() == ClusterException.BAD_INPUT ? 400 : 503, e.getMessage());
            } catch (IOException e) {
                throw e;
            } catch (Exception e) {
                answer = Answer.sentence(400, e.getMessage() == null ? e.toString() : e.getMessage());
            }
            exchange.getResponseHeaders().set("Content-Type", answer.type);
            exchange.getResponseHeaders().set("X-Content-Type-Options", "nosniff");
            if (exchange.getRequestMethod().equals("HEAD")) {
                exchange.getResponseHeaders().set("Content-Length", Long.toString(answer.body.length()));
                exchange.sendResponseHeaders(answer.status, -1);
            } else {
                exchange.sendResponseHeaders(answer.status, answer.body.length());
                for (byte[] chunk : answer.body.arrays()) {
                    exchange.getResponseBody().write(chunk);
                }
            }
        }
    }

    /** Closes all connections and frees the port. An answer that is under way gets a second. */
    @Override
    public void close() {
        threads.shutdown();
        try {
            threads.awaitTermination(1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        server.stop(0);
        threads.shutdownNow();
    }
}
