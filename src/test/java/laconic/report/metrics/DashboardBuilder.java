package laconic.report.metrics;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/** Builds the JSON of one Grafana dashboard, as rows of panels. */
final class DashboardBuilder {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int COLUMNS = 24;
    static final String RATE = "[$__rate_interval]";

    private final ObjectNode dashboard = JSON.createObjectNode();
    private final ArrayNode panels = dashboard.arrayNode();
    private int x;
    private int y;

    DashboardBuilder(String name, String title, String description) {
        dashboard
                .put("uid", "laconic-" + name)
                .put("title", "Laconic: " + title)
                .put("description", description)
                .put("schemaVersion", 39)
                .put("version", 1)
                .put("editable", true)
                .put("refresh", "5s")
                .put("timezone", "browser")
                .put("graphTooltip", 1);
        dashboard.putArray("tags").add("laconic");
        dashboard.putObject("time").put("from", "now-15m").put("to", "now");
        ObjectNode variable = JSON.createObjectNode()
                .put("name", "datasource")
                .put("label", "Prometheus")
                .put("type", "datasource")
                .put("query", "prometheus")
                .put("hide", 0)
                .put("refresh", 1)
                .put("includeAll", false)
                .put("multi", false);
        ObjectNode cluster = JSON.createObjectNode()
                .put("name", "cluster")
                .put("label", "Cluster")
                .put("type", "query")
                .put("query", "label_values(laconic_build_info, cluster)")
                .put("hide", 0)
                .put("refresh", 2)
                .put("includeAll", true)
                .put("allValue", ".*")
                .put("multi", false);
        cluster.set("datasource", datasource());
        dashboard.putObject("templating").putArray("list").add(variable).add(cluster);
        ObjectNode runs = dashboard.putObject("annotations").putArray("list").addObject();
        runs.put("name", "Runs").put("enable", true).put("hide", false).put("iconColor", "blue");
        runs.set("datasource", datasource());
        runs.put("expr", ofCluster("max(laconic_run_active) == 1")).put("step", "15s");
        runs.put("titleFormat", "a run is under way");
        ObjectNode others = dashboard.putArray("links").addObject();
        others.put("title", "Laconic").put("type", "dashboards").put("icon", "external link");
        others.put("tooltip", "").put("url", "").put("asDropdown", false).put("targetBlank", false);
        others.put("includeVars", true).put("keepTime", true);
        others.putArray("tags").add("laconic");
        dashboard.set("panels", panels);
    }

    ObjectNode build() {
        return dashboard;
    }

    DashboardBuilder stat(String title, String description, String unit, String expression) {
        ObjectNode panel = panel("stat", title, description, 4, 4, unit, "", expression);
        ObjectNode options = panel.putObject("options");
        ObjectNode reduce = options.putObject("reduceOptions");
        reduce.putArray("calcs").add("lastNotNull");
        reduce.put("fields", "").put("values", false);
        options.put("colorMode", "value").put("graphMode", "area").put("textMode", "auto");
        options.put("orientation", "auto").put("justifyMode", "auto").put("wideLayout", true);
        options.put("showPercentChange", false).put("percentChangeColorMode", "standard");
        return this;
    }

    /** @param targets legend and expression in turn */
    DashboardBuilder series(String title, String description, String unit, String... targets) {
        ObjectNode panel = panel("timeseries", title, description, 12, 8, unit, targets);
        ObjectNode options = panel.putObject("options");
        ObjectNode legend = options.putObject("legend");
        legend.put("displayMode", "list").put("placement", "bottom").put("showLegend", true);
        legend.putArray("calcs");
        options.putObject("tooltip").put("mode", "multi").put("sort", "desc");
        return this;
    }

    DashboardBuilder decades(String title, String description, String unit, String... targets) {
        series(title, description, unit, targets);
        ObjectNode custom =
                ((ObjectNode) panels.get(panels.size() - 1).at("/fieldConfig/defaults")).putObject("custom");
        custom.putObject("scaleDistribution").put("type", "log").put("log", 10);
        return this;
    }

    private ObjectNode panel(
            String type, String title, String description, int w, int h, String unit, String... targets) {
        if (x + w > COLUMNS) {
            x = 0;
            y += panels.get(panels.size() - 1).at("/gridPos/h").asInt();
        }
        ObjectNode panel = panels.addObject();
        panel.put("id", panels.size()).put("type", type).put("title", title).put("description", description);
        panel.putObject("gridPos").put("x", x).put("y", y).put("w", w).put("h", h);
        x += w;
        panel.set("datasource", datasource());
        ArrayNode list = panel.putArray("targets");
        for (int k = 0; k < targets.length; k += 2) {
            ObjectNode target = list.addObject().put("refId", String.valueOf((char) ('A' + k / 2)));
            target.set("datasource", datasource());
            target.put("expr", ofCluster(targets[k + 1])).put("legendFormat", targets[k]);
        }
        ObjectNode fields = panel.putObject("fieldConfig");
        fields.putObject("defaults").put("unit", unit);
        fields.putArray("overrides");
        return panel;
    }

    /** The same of the chosen cluster: the label that Prometheus gives what it scrapes there; without one, all have none. */
    private static String ofCluster(String expression) {
        return expression
                .replaceAll("\\b((?:laconic|jvm|process)_[a-z_]+)(?![a-z_{])", "$1{}")
                .replaceAll("_([a-z]+)\\{", "_$1{cluster=~\"\\$cluster\",")
                .replace(",}", "}");
    }

    private static ObjectNode datasource() {
        return JSON.createObjectNode().put("type", "prometheus").put("uid", "${datasource}");
    }
}
