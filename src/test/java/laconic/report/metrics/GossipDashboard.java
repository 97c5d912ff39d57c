package laconic.report.metrics;

import static laconic.report.metrics.DashboardBuilder.RATE;

import com.fasterxml.jackson.databind.node.ObjectNode;

/** The panels of {@code dashboards/gossip.json}. */
final class GossipDashboard {

    private GossipDashboard() {}

    static ObjectNode build() {
        return new DashboardBuilder(
                        "gossip", "gossip", "Training without a server: whether the peers agree, and what it costs.")
                .stat("Consensus distance", "(1/n) Σ ‖x_i − x̄‖².", "sci", "max(laconic_consensus_distance)")
                .stat("Spectral gap", "Of the mixing matrix.", "short", "max(laconic_spectral_gap)")
                .stat("Loss", "f at the mean of the peers.", "sci", "max(laconic_loss)")
                .stat("Peers", "In the newest tick.", "short", "max(laconic_responders)")
                .stat(
                        "Ticks a second",
                        "Ticks that all peers completed.",
                        "short",
                        "sum(rate(laconic_rounds_total" + RATE + "))")
                .stat("Epoch", "The membership epoch of the run.", "short", "max(laconic_epoch)")
                .decades(
                        "Consensus distance",
                        "How far the peers are from their mean.",
                        "sci",
                        "distance",
                        "max(laconic_consensus_distance)")
                .decades(
                        "Training loops apart",
                        "The peers' distance from their mean, as a share of the mean's way.",
                        "percentunit",
                        "distance",
                        "max(laconic_script_peer_distance_share)")
                .decades(
                        "Loss and gap",
                        "At the mean of the peers.",
                        "sci",
                        "loss",
                        "max(laconic_loss)",
                        "gap",
                        "max(laconic_gap)")
                .series(
                        "Gossip payload",
                        "Encoded payloads between peers, once per receiver.",
                        "Bps",
                        "payload",
                        "sum(rate(laconic_payload_bytes_total{direction=\"gossip\"}" + RATE + "))")
                .series(
                        "Gossip frames by phase",
                        "Between members: increments, repairs, control.",
                        "Bps",
                        "{{phase}}",
                        "sum by (phase) (rate(laconic_frames_sent_bytes_total{direction=\"gossip\"}" + RATE + "))")
                .series(
                        "Peers",
                        "Of the newest tick.",
                        "short",
                        "all",
                        "max(laconic_participants)",
                        "live",
                        "max(laconic_responders)")
                .series(
                        "Ticks behind",
                        "Ticks since a peer took part last.",
                        "short",
                        "peer {{node}}",
                        "max by (node) (laconic_node_behind)")
                .series(
                        "A peer's step",
                        "Mean time of the parts of a step; wait is for the neighbours.",
                        "s",
                        "{{phase}}",
                        "sum by (phase) (rate(laconic_step_seconds_sum" + RATE
                                + ")) / sum by (phase) (rate(laconic_step_seconds_count" + RATE + "))")
                .series(
                        "Spectral gap and epoch",
                        "They change together, when the peers agree on another graph.",
                        "short",
                        "spectral gap",
                        "max(laconic_spectral_gap)",
                        "epoch",
                        "max(laconic_epoch)")
                .build();
    }
}
