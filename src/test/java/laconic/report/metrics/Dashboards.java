package laconic.report.metrics;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.LinkedHashMap;
import java.util.Map;

/** Lists the Grafana dashboards, from which the files in {@code dashboards/} are generated. */
final class Dashboards {

    private Dashboards() {}

    /** All dashboards, by file name without extension. */
    static Map<String, ObjectNode> all() {
        Map<String, ObjectNode> all = new LinkedHashMap<>();
        all.put("training", TrainingDashboard.build());
        all.put("script", ScriptDashboard.build());
        all.put("communication", CommunicationDashboard.build());
        all.put("cluster", ClusterDashboard.build());
        all.put("gossip", GossipDashboard.build());
        return all;
    }
}
