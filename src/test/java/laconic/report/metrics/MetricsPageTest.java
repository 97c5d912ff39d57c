package laconic.report.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks that docs/reference/metrics.md lists what {@link Metric} declares. {@code -Dlaconic.docs=write} regenerates the page. */
class MetricsPageTest {

    private static final Path FILE = Path.of("docs", "reference", "metrics.md");

    /** The page says once that a gauge without a value is absent. */
    private static final String NO_VALUE = "; absent (without|before|for others|if the optimum).*";

    @Test
    void pageListsEveryMeter() throws IOException {
        String text = Files.readString(FILE);
        String renewed = text;
        for (String where : List.of("member", "server")) {
            String start = "<!-- " + where + " -->\n";
            assertThat(text).contains(start);
            renewed = renewed.replaceFirst(
                    "(?s)" + start + ".*?<!-- end -->",
                    Matcher.quoteReplacement(start + table(where) + "<!-- end -->"));
        }
        if ("write".equals(System.getProperty("laconic.docs"))) {
            Files.writeString(FILE, renewed);
        } else {
            assertThat(text)
                    .as("mvn test -Dtest=MetricsPageTest -Dlaconic.docs=write renews the page")
                    .isEqualTo(renewed);
        }
    }

    private static String table(String where) {
        String ofMember = scrapeOfMember();
        return Arrays.stream(Metric.values())
                .filter(metric ->
                        ofMember.contains("# TYPE " + MetricNames.prometheus(metric) + " ") == where.equals("member"))
                .map(MetricsPageTest::row)
                .collect(Collectors.joining("", "| Name | Meaning |\n|---|---|\n", ""));
    }

    private static String scrapeOfMember() {
        try (NodeMetrics metrics = new NodeMetrics("worker", "1", NodeMetrics.Limits.DEFAULT)) {
            return metrics.scrape()
                    + new LeadMetrics(() -> true, () -> 1, () -> 2).scrape()
                    + new KeeperMetrics(List.of("finished"), () -> "finished", () -> 1).scrape();
        }
    }

    /** The tags are behind the name, as in PromQL; their values are listed where the page does not say them. */
    private static String row(Metric metric) {
        List<String> tags = metric.tags();
        String names = tags.stream().map(tag -> tag.split(" ")[0]).collect(Collectors.joining(", "));
        String values = tags.stream()
                .filter(tag -> tag.contains(" = ") && !tag.startsWith("node "))
                .filter(tag -> !Arrays.stream(tag.split(" = ")[1].split(", "))
                        .allMatch(value -> metric.meaning().contains(value + ":")))
                .map(tag -> ". `" + tag + "`")
                .collect(Collectors.joining());

        return "| `%s`%s | %s |\n"
                .formatted(
                        MetricNames.prometheus(metric) + (tags.isEmpty() ? "" : "{" + names + "}"),
                        MetricNames.TIMERS.contains(metric) ? " (timer)" : "",
                        metric.meaning().replaceFirst(NO_VALUE, "").replace("|", "\\|") + values);
    }
}
