package laconic.report.metrics;

import static laconic.report.metrics.DashboardBuilder.RATE;

import com.fasterxml.jackson.databind.node.ObjectNode;

/** The panels of {@code dashboards/communication.json}. */
final class CommunicationDashboard {

    private CommunicationDashboard() {}

    static ObjectNode build() {
        return new DashboardBuilder(
                        "communication", "communication", "What crosses the network, and whether compressing it pays.")
                .stat(
                        "Compression ratio",
                        "Uncompressed bits of the same rounds / payload bits.",
                        "short",
                        "max(laconic_compression_ratio)")
                .stat("Payload", "All payloads, over all runs.", "bytes", "sum(laconic_payload_bytes_total)")
                .stat(
                        "On the wire",
                        "Every byte that crossed the network, once.",
                        "bytes",
                        "sum(laconic_run_wire_bytes_total)")
                .stat(
                        "The papers' count",
                        "What the methods' papers count for the same payloads.",
                        "bytes",
                        "sum(laconic_theory_payload_bytes_total)")
                .stat(
                        "Repair",
                        "The part of the payloads that was repair.",
                        "bytes",
                        "sum(laconic_resync_payload_bytes_total)")
                .stat(
                        "Payoff",
                        "Time saved on the link / time spent compressing; above 1 it pays.",
                        "short",
                        "min(laconic_payoff_ratio)")
                .series(
                        "Payload",
                        "Encoded payloads by direction, once per receiver.",
                        "Bps",
                        "{{direction}}",
                        "sum by (direction) (rate(laconic_payload_bytes_total" + RATE + "))")
                .series(
                        "Payload of a round",
                        "Bytes per round or tick, by direction.",
                        "bytes",
                        "{{direction}}",
                        "sum by (direction) (rate(laconic_payload_bytes_total" + RATE
                                + ")) / on () group_left () sum(rate(laconic_rounds_total" + RATE + "))")
                .series(
                        "Frames by phase",
                        "data: increments; resync: sent again, or states; control: all else.",
                        "Bps",
                        "{{phase}}",
                        "sum by (phase) (rate(laconic_frames_sent_bytes_total" + RATE + "))")
                .series(
                        "Frames by direction",
                        "As the senders count them, headers included.",
                        "Bps",
                        "{{direction}}",
                        "sum by (direction) (rate(laconic_frames_sent_bytes_total" + RATE + "))")
                .series(
                        "Sent by members",
                        "Serialized messages between nodes.",
                        "Bps",
                        "{{instance}}",
                        "sum by (instance) (rate(laconic_wire_sent_bytes_total" + RATE + "))")
                .series(
                        "Sent by transport",
                        "Through Akka, and over direct connections.",
                        "Bps",
                        "{{transport}}",
                        "sum by (transport) (rate(laconic_transport_sent_bytes_total" + RATE + "))")
                .series(
                        "Received by members",
                        "Serialized messages between nodes.",
                        "Bps",
                        "{{instance}}",
                        "sum by (instance) (rate(laconic_wire_received_bytes_total" + RATE + "))")
                .series(
                        "Payload, the papers' count, wire",
                        "Cumulative: how far practice is from the papers' formulas.",
                        "bytes",
                        "payload",
                        "sum(laconic_payload_bytes_total)",
                        "papers",
                        "sum(laconic_theory_payload_bytes_total)",
                        "wire",
                        "sum(laconic_run_wire_bytes_total)",
                        "repair",
                        "sum(laconic_resync_payload_bytes_total)")
                .series(
                        "Compression ratio and payoff",
                        "Uncompressed bits / payload bits; time saved on the link / time spent compressing, by member.",
                        "short",
                        "ratio",
                        "max(laconic_compression_ratio)",
                        "payoff {{instance}}",
                        "min by (instance) (laconic_payoff_ratio)")
                .build();
    }
}
