package laconic.actor.web;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import laconic.actor.protocol.Control;
import laconic.actor.protocol.Run;
import laconic.actor.web.WebServer.Answer;
import laconic.compress.coding.Chunks;

/**
 * A server's HTTP API to list, submit, cancel and download runs, for programs that do not use Akka. Anyone who may connect to the member
 * may use it: with TLS, both ends present a certificate from the cluster's authority.
 *
 * <p>Two checks block cross-endpoint requests from a browser: the Host header, and a Content-Type that a foreign page may not send.
 *
 * @param name of this member's host
 */
public record RunsPages(String name, Runs runs) implements WebServer.Pages {

    /** The operations behind the API. */
    public interface Runs {

        List<Run> all() throws Exception;

        /** Returns the new run's number. */
        long submit(String experiment, int members) throws Exception;

        void cancel(long session) throws Exception;

        /** The run directory of a run that has ended, as a ZIP file. */
        Chunks directory(long session) throws Exception;
    }

    private static final ObjectMapper JSON = new ObjectMapper();
    /** JSON is valid HOCON, the syntax of experiment files. */
    private static final List<String> CONTENTS = List.of("application/hocon", "application/json");

    /** A character has four bytes at most. */
    private static final int BODY_MAX = 4 * Control.EXPERIMENT_MAX;

    private static final Answer TOO_LONG =
            Answer.sentence(413, "an experiment file has at most " + Control.EXPERIMENT_MAX + " characters");

    private static final Pattern CHARSET = Pattern.compile("(?i);\\s*charset\\s*=\\s*\"?([^\\s\";]+)");
    private static final Pattern PATH = Pattern.compile("/runs(?:/([0-9a-fA-F]{16})(/directory)?)?/?");
    private static final Pattern MEMBERS = Pattern.compile("members=([0-9]{1,6})");

    /**
     * Whether a Host header names this server. Guards against DNS rebinding: a foreign page can point its own name here, but cannot use an
     * IP address or this member's name as its host.
     */
    private boolean isOwnHost(String host) {
        String asked =
                host.toLowerCase(Locale.ROOT).replaceFirst(":[0-9]*$", "").replaceFirst("\\.$", "");
        return asked.matches("[0-9.]+|\\[[0-9a-f:.]+]|localhost")
                || (name.toLowerCase(Locale.ROOT) + ".").startsWith(asked + ".");
    }

    /** The response to a method that is not among {@code methods}. */
    private static Answer wrongMethod(HttpExchange exchange, String methods) {
        exchange.getResponseHeaders().set("Allow", methods.replace(" or ", ", ") + ", HEAD, OPTIONS");
        return Answer.sentence(exchange.getRequestMethod().equals("OPTIONS") ? 200 : 405, methods);
    }

    @Override
    public Answer answer(HttpExchange exchange) throws Exception {
        String host = exchange.getRequestHeaders().getFirst("Host"); // browsers always send it
        if (host != null && !isOwnHost(host)) {
            return Answer.sentence(403, "this is not " + host + "; ask " + name + ", or this machine's address");
        }
        Matcher path = PATH.matcher(exchange.getRequestURI().getPath());
        if (!path.matches()) {
            return Answer.sentence(404, "/runs, /runs/NUMBER, /runs/NUMBER/directory");
        }
        String method = exchange.getRequestMethod().replace("HEAD", "GET");
        if (path.group(1) == null) {
            return switch (method) {
                case "GET" -> json(200, runs.all().stream().map(Run::fields).toList());
                case "POST" -> submit(exchange);
                default -> wrongMethod(exchange, "GET or POST");
            };
        }
        long session = HexFormat.fromHexDigitsToLong(path.group(1));
        Run run = runs.all().stream()
                .filter(each -> each.session() == session)
                .findFirst()
                .orElse(null);
        if (run == null) {
            return Answer.sentence(404, "there is no run " + path.group(1));
        }
        if (method.equals("DELETE") && path.group(2) == null) {
            if (run.active()) {
                runs.cancel(session);
            }
            return json(run.active() ? 202 : 200, run.fields());
        }
        if (!method.equals("GET")) {
            return wrongMethod(exchange, path.group(2) == null ? "GET or DELETE" : "GET");
        }
        if (path.group(2) == null) {
            return json(200, run.fields());
        }
        return run.active()
                ? Answer.sentence(409, "the run has not ended: " + run.state())
                : new Answer(200, "application/zip", runs.directory(session));
    }

    private Answer submit(HttpExchange exchange) throws Exception {
        String type = String.valueOf(exchange.getRequestHeaders().getFirst("Content-Type"));
        if (!CONTENTS.contains(type.replaceFirst(";.*", "").strip().toLowerCase(Locale.ROOT))) {
            return Answer.sentence(415, "an experiment file is needed, with Content-Type: " + CONTENTS.get(0));
        }
        byte[] body = exchange.getRequestBody().readNBytes(BODY_MAX + 1);
        if (body.length > BODY_MAX) {
            return TOO_LONG;
        }
        String query = String.valueOf(exchange.getRequestURI().getQuery());
        Matcher members = MEMBERS.matcher(query);
        if (!members.matches() && !query.equals("null")) {
            return Answer.sentence(400, "the query is members=N, or none");
        }
        Matcher charset = CHARSET.matcher(type);
        String text;
        try {
            text = Charset.forName(charset.find() ? charset.group(1) : "utf-8")
                    .newDecoder()
                    .decode(ByteBuffer.wrap(body))
                    .toString();
        } catch (CharacterCodingException | IllegalArgumentException e) {
            return Answer.sentence(
                    415,
                    "the experiment file is no text in the charset that Content-Type says, or in utf-8 where it says none");
        }
        if (text.length() > Control.EXPERIMENT_MAX) {
            return TOO_LONG;
        }
        long session = runs.submit(text, members.matches() ? Integer.parseInt(members.group(1)) : 0);
        return json(201, Map.of("run", HexFormat.of().toHexDigits(session)));
    }

    private static Answer json(int status, Object value) throws IOException {
        return new Answer(status, "application/json", JSON.writeValueAsBytes(value));
    }
}
