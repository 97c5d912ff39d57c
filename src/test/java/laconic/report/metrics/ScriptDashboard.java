package laconic.report.metrics;

import static laconic.report.metrics.DashboardBuilder.RATE;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.StringJoiner;

/** The panels of {@code dashboards/script.json}. */
final class ScriptDashboard {

    private ScriptDashboard() {}

    static ObjectNode build() {
        return new DashboardBuilder(
                        "script", "training script", "How far a training loop has come, and what holds it up.")
                .stat("Step", "Of the worker that is furthest behind.", "none", "max(laconic_script_step)")
                .stat("Lost workers", "Their machines are lost or have left.", "none", "max(laconic_workers_lost)")
                .stat(
                        "Time left",
                        "At the recent pace, if the script says its length.",
                        "s",
                        "max(laconic_script_left_seconds)")
                .stat("Training loss", "The workers' mean.", "short", "max(laconic_script_loss)")
                .stat(
                        "Workers train",
                        "Mean share of their time.",
                        "percentunit",
                        "avg(laconic_node_time_share{state=\"train\"} >= 0)")
                .stat(
                        "Busiest link",
                        "Share of the time in which its messages are under way.",
                        "percentunit",
                        "max(laconic_node_link_busy_share >= 0)")
                .series(
                        "Loss",
                        "As the script logs it, and at the newest evaluation.",
                        "short",
                        "{{curve}}",
                        known("training", "max(laconic_script_loss)", "evaluation", "max(laconic_loss)"))
                .series(
                        "Throughput",
                        "Of all workers together.",
                        "short",
                        "{{curve}}",
                        known(
                                "steps/s",
                                "sum(rate(laconic_node_steps_total" + RATE + "))",
                                "samples/s",
                                "max(laconic_script_samples_per_second)",
                                "tokens/s",
                                "max(laconic_script_tokens_per_second)"))
                .series(
                        "Progress",
                        "As far as the script says its length and its epochs.",
                        "short",
                        "{{curve}}",
                        known("share done", "max(laconic_script_done_share)", "epochs", "max(laconic_script_epoch)"))
                .series(
                        "Rounds",
                        "The exchange stands still until a failure is noticed.",
                        "short",
                        "rounds/s",
                        "sum(rate(laconic_rounds_total" + RATE + "))",
                        "lost workers",
                        "max(laconic_workers_lost)")
                .series(
                        "Sync interval and bits",
                        "In a sync interval a worker sends every parameter once, with so many bits.",
                        "short",
                        "steps of a sync interval",
                        "max(laconic_script_turn_steps)",
                        "bits",
                        "max(laconic_script_bit_width)")
                .series(
                        "Each machine's traffic",
                        "Payloads, with retries.",
                        "bps",
                        "worker {{node}} {{direction}}",
                        "8 * sum by (node, direction) (rate(laconic_node_traffic_bytes_total" + RATE + "))")
                .series(
                        "Each machine's memory",
                        "Resident memory of the JVM and the scripts.",
                        "bytes",
                        "worker {{node}}",
                        "max by (node) (laconic_node_memory_bytes)")
                .series(
                        "Each GPU's memory",
                        "The share that all processes use. A run on CPUs has no series.",
                        "percentunit",
                        "worker {{node}}, GPU {{gpu}} ({{device}})",
                        "max by (node, gpu, device) (laconic_node_gpu_used_bytes) / max by (node, gpu, device) (laconic_node_gpu_size_bytes)")
                .series(
                        "Who is slow",
                        "The time of a step, without waits.",
                        "s",
                        "worker {{node}}",
                        "max by (node) (laconic_node_step_seconds)")
                .series(
                        "How full the links are",
                        "Share of the time in which a worker's messages are under way.",
                        "percentunit",
                        "worker {{node}}",
                        "max by (node) (laconic_node_link_busy_share)")
                .series(
                        "Time of training loops",
                        "Mean share of time that workers train, wait for the link, and wait for other workers.",
                        "percentunit",
                        "{{state}}",
                        "avg by (state) (laconic_node_time_share >= 0)")
                .series(
                        "What each machine adds",
                        "Each worker's share of the steps, if the workers train at their own pace.",
                        "percentunit",
                        "worker {{node}}",
                        "max by (node) (laconic_node_step_share)")
                .series(
                        "Bad updates",
                        "Updates that were kept from the model, and whether the training loss has gone bad.",
                        "short",
                        "{{name}}: {{outcome}}",
                        "sum by (name, outcome) (laconic_node_accidents_total * ignoring (outcome, name) group_left (name) laconic_node_info)",
                        "bad loss",
                        "max(laconic_script_loss_alarm)")
                .series(
                        "Who waits",
                        "Share of time that each worker trains.",
                        "percentunit",
                        "worker {{node}}",
                        "max by (node) (laconic_node_time_share{state=\"train\"})")
                .build();
    }

    /** One query for several curves, of which a script may have only some. The arguments are pairs of a name and an expression. */
    private static String known(String... curves) {
        StringJoiner query = new StringJoiner(" or ");
        for (int k = 0; k < curves.length; k += 2) {
            query.add("label_replace(%s, \"curve\", \"%s\", \"\", \"\")".formatted(curves[k + 1], curves[k]));
        }
        return query.toString();
    }
}
