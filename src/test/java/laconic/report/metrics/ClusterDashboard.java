package laconic.report.metrics;

import static laconic.report.metrics.DashboardBuilder.RATE;

import com.fasterxml.jackson.databind.node.ObjectNode;

/** The panels of {@code dashboards/cluster.json}. */
final class ClusterDashboard {

    private ClusterDashboard() {}

    static ObjectNode build() {
        return new DashboardBuilder(
                        "cluster", "cluster and faults", "Who is there, what was lost and repaired, how the JVMs do.")
                .stat("Members up", "Processes that Prometheus reaches.", "short", "count(laconic_build_info)")
                .stat(
                        "Unreachable",
                        "Members that one of the others cannot reach.",
                        "short",
                        "max(laconic_members{state=\"unreachable\"})")
                .stat("Nodes hosted", "Workers or peers in all processes.", "short", "sum(laconic_nodes_hosted)")
                .stat(
                        "Digest mismatches",
                        "Must stay 0.",
                        "short",
                        "sum(laconic_incidents_total{kind=\"digest_mismatch\"})")
                .stat("Epoch", "The membership epoch of the run.", "short", "max(laconic_epoch)")
                .stat(
                        "Checkpoint age",
                        "Of the oldest member's newest checkpoint.",
                        "s",
                        "max(laconic_checkpoint_age_seconds)")
                .series(
                        "Members",
                        "As each member sees the cluster.",
                        "short",
                        "{{instance}} {{state}}",
                        "max by (instance, state) (laconic_members)")
                .series(
                        "Leader",
                        "With an invitation: the term, on the machine that leads.",
                        "short",
                        "{{instance}}",
                        "max by (instance) (laconic_leader_term and laconic_leader == 1)")
                .series(
                        "Standbys",
                        "With an invitation: at 0, the run would wait for a lost leader.",
                        "short",
                        "standbys",
                        "max(laconic_standbys)")
                .series(
                        "State at the keeper",
                        "With the Helm chart: what has become of the run.",
                        "short",
                        "{{state}}",
                        "max by (state) (laconic_keeper_run) == 1")
                .series(
                        "Age of the keeper's checkpoint",
                        "With the Helm chart: the loss of all pods would cost this much training, or more.",
                        "s",
                        "age",
                        "max(laconic_keeper_backup_age_seconds)")
                .series(
                        "Incidents",
                        "What the protocol handled, in 5 minutes.",
                        "short",
                        "{{kind}}",
                        "sum by (kind) (increase(laconic_incidents_total[5m]))")
                .series(
                        "Repairs by cause",
                        "In 5 minutes.",
                        "short",
                        "{{cause}}",
                        "sum by (cause) (increase(laconic_resyncs_total[5m]))")
                .series(
                        "Lost messages and refusals",
                        "In 5 minutes: messages that were lost, by cause; requests refused because there were too many;"
                                + " connections refused for want of trust.",
                        "short",
                        "{{cause}}",
                        "sum by (cause) (increase(laconic_frames_dropped_total[5m]))",
                        "too many {{bound}}",
                        "sum by (bound) (increase(laconic_bounds_reached_total[5m]))",
                        "refused by {{instance}}",
                        "sum by (instance) (increase(laconic_connections_refused_total[5m]))")
                .series(
                        "Rounds behind",
                        "Rounds since a node's uplink counted last.",
                        "short",
                        "node {{node}}",
                        "max by (node) (laconic_node_behind)")
                .series(
                        "Responses by node",
                        "Rounds a second in which the node's uplink counted.",
                        "short",
                        "node {{node}}",
                        "sum by (node) (rate(laconic_node_responses_total" + RATE + "))")
                .series(
                        "Fullest mailbox",
                        "Messages that a node has yet to look at.",
                        "short",
                        "{{instance}}",
                        "max by (instance) (laconic_mailbox_depth)")
                .series(
                        "Incarnations and epoch",
                        "How often the most restarted worker joined anew; membership epochs.",
                        "short",
                        "incarnation",
                        "max(laconic_incarnation_max)",
                        "epoch",
                        "max(laconic_epoch)")
                .series(
                        "Checkpoint age",
                        "Time since the newest checkpoint.",
                        "s",
                        "{{instance}}",
                        "max by (instance) (laconic_checkpoint_age_seconds)")
                .series(
                        "Certificates",
                        "Until a member's certificate expires.",
                        "s",
                        "{{instance}}",
                        "min by (instance) (laconic_certificate_left_seconds)")
                .series(
                        "Checkpoint size",
                        "Of the newest checkpoint.",
                        "bytes",
                        "{{instance}}",
                        "max by (instance) (laconic_checkpoint_size_bytes)")
                .series(
                        "Heap",
                        "Used heap of every member.",
                        "bytes",
                        "{{instance}}",
                        "sum by (instance) (jvm_memory_used_bytes{area=\"heap\"})")
                .series(
                        "CPU",
                        "Share of the machine's processors that the member uses.",
                        "percentunit",
                        "{{instance}}",
                        "max by (instance) (process_cpu_usage)")
                .series(
                        "Garbage collection",
                        "Share of the time in pauses.",
                        "percentunit",
                        "{{instance}}",
                        "sum by (instance) (rate(jvm_gc_pause_seconds_sum" + RATE + "))")
                .series(
                        "Threads",
                        "Live threads.",
                        "short",
                        "{{instance}}",
                        "max by (instance) (jvm_threads_live_threads)")
                .build();
    }
}
