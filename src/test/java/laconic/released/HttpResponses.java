package laconic.released;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Set;
import java.util.TreeSet;
import laconic.actor.web.ServedRuns;
import laconic.report.metrics.Metric;
import laconic.report.metrics.MetricNames;

/** Lists the members' HTTP responses and metric names for the compatibility test. */
final class HttpResponses {

    private static final ObjectMapper JSON = new ObjectMapper();

    private final Set<String> lines = new TreeSet<>();
    private final HttpClient client = HttpClient.newHttpClient();

    private HttpResponses() {}

    static Set<String> lines() throws Exception {
        HttpResponses served = new HttpResponses();
        try (ServedRuns runs = new ServedRuns()) {
            String number = runs.ended();
            served.ask("GET", runs.runs(), "/runs", "/runs");
            served.ask("POST", runs.runs(), "/runs", "/runs");
            served.ask("POST", runs.runs(), "/runs?members=2", "/runs?members=N");
            served.ask("GET", runs.runs(), "/runs/" + number, "/runs/NUMBER");
            served.ask("GET", runs.runs(), "/runs/" + number + "/directory", "/runs/NUMBER/directory");
            served.ask("DELETE", runs.runs(), "/runs/" + number, "/runs/NUMBER");
            for (String path : runs.pages()) {
                served.ask("GET", runs.metrics(), path, path);
            }
        }
        for (Metric metric : Metric.values()) {
            served.add(metric);
        }
        return served.lines;
    }

    private void add(Metric metric) {
        String name = "metric " + MetricNames.prometheus(metric);
        lines.add(name + " " + MetricNames.type(metric));
        for (String tag : metric.tags()) {
            String[] parts = tag.split(" = ");
            lines.add(name + " " + parts[0]);
            if (parts.length > 1 && parts[1].matches("\\w+(, \\w+)*")) {
                for (String value : parts[1].split(", ")) {
                    lines.add(name + " " + parts[0] + " = " + value);
                }
            }
        }
    }

    private void ask(String method, URI at, String path, String shown) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(at.resolve(path))
                .header("Content-Type", "application/hocon")
                .method(method, HttpRequest.BodyPublishers.ofString(method.equals("POST") ? "workers = 1" : ""))
                .build();
        HttpResponse<String> answer = client.send(request, HttpResponse.BodyHandlers.ofString());
        String type = answer.headers().firstValue("Content-Type").orElse("");
        String line = method + " " + shown;
        lines.add(line + " " + answer.statusCode() + " " + type);
        if (type.equals("application/json")) {
            CommandOutputs.json(line, JSON.readTree(answer.body()), lines);
        }
    }
}
