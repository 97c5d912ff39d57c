package laconic.actor.web;

import com.sun.net.httpserver.HttpExchange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import laconic.actor.web.WebServer.Answer;
import laconic.process.PageKey;

/**
 * Serves a member's HTTP routes: {@code /metrics} for Prometheus, the health checks {@code /alive} and {@code /ready}, and the live
 * page. Only GET and HEAD are allowed, and no response echoes any part of a request. Pages may load resources only from this server.
 *
 * @param ready whether this process can take work; {@code /ready} answers 200 or 503
 * @param contents further resources, by URL path
 * @param key which only the contents need
 */
public record MemberPages(Supplier<String> metrics, BooleanSupplier ready, Map<String, Content> contents, PageKey key)
        implements WebServer.Pages {

    /** A resource. {@code type} is its Content-Type. */
    public record Content(String type, Supplier<String> body) {}

    private static final String PROMETHEUS_TEXT = "text/plain; version=0.0.4; charset=utf-8";
    private static final String POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:;"
                    + " base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    public MemberPages(Supplier<String> metrics, BooleanSupplier ready, Map<String, Content> contents) {
        this(metrics, ready, contents, PageKey.NONE);
    }

    @Override
    public Answer answer(HttpExchange request) {
        request.getResponseHeaders().set("Content-Security-Policy", POLICY);
        request.getResponseHeaders().set("Cache-Control", "no-store");
        if (!List.of("GET", "HEAD").contains(request.getRequestMethod())) {
            request.getResponseHeaders().set("Allow", "GET, HEAD");
            return Answer.sentence(405, "GET or HEAD");
        }
        String requested = String.valueOf(request.getRequestURI().getPath()).replaceAll("/+", "/");
        Optional<String> opened = key.open(requested);
        String path = opened.orElse(requested).replaceFirst("(?<=.)/$", "");
        return switch (path) {
            case "/metrics" -> Answer.text(200, PROMETHEUS_TEXT, metrics.get());
            case "/alive" -> Answer.sentence(200, "alive");
            case "/ready" -> ready.getAsBoolean() ? Answer.sentence(200, "ready") : Answer.sentence(503, "not ready");
            default -> {
                if (opened.isEmpty()) {
                    yield Answer.sentence(
                            403,
                            "The live page needs its whole address, which laconic join has printed. /metrics, /alive and /ready are open.");
                }
                Content content = contents.get(path);
                yield content == null
                        ? Answer.sentence(404, "/metrics, /alive, /ready")
                        : Answer.text(200, content.type, content.body.get());
            }
        };
    }
}
