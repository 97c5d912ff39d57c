package laconic.report.metrics;

import static laconic.report.metrics.DashboardBuilder.RATE;

import com.fasterxml.jackson.databind.node.ObjectNode;

/** The panels of {@code dashboards/training.json}. */
final class TrainingDashboard {

    private TrainingDashboard() {}

    static ObjectNode build() {
        return new DashboardBuilder("training", "training", "Whether a run makes progress, and how fast.")
                .stat("Run", "1 while a run is under way.", "short", "max(laconic_run_active)")
                .stat("Rounds", "Rounds or ticks so far, over all runs.", "short", "sum(laconic_rounds_total)")
                .stat("Loss", "f at the method's model, newest evaluation.", "sci", "max(laconic_loss)")
                .stat("Gap", "Loss minus optimum, where that is known.", "sci", "max(laconic_gap)")
                .stat(
                        "Response rate",
                        "Share of the asked workers whose answers counted lately.",
                        "percentunit",
                        "min(laconic_response_rate)")
                .stat("Accuracy", "On the test set, where there is one.", "percentunit", "max(laconic_accuracy)")
                .decades(
                        "Loss and gap",
                        "At the newest evaluation.",
                        "sci",
                        "loss",
                        "max(laconic_loss)",
                        "gap",
                        "max(laconic_gap)")
                .decades(
                        "Gradient",
                        "‖∇f‖² at the newest evaluation.",
                        "sci",
                        "‖∇f‖²",
                        "max(laconic_gradient_norm_squared)")
                .series(
                        "Rounds a second",
                        "Rounds or ticks that closed.",
                        "short",
                        "rounds/s",
                        "sum(rate(laconic_rounds_total" + RATE + "))")
                .series(
                        "Round time",
                        "From one closed round to the next.",
                        "s",
                        "mean",
                        "sum(rate(laconic_round_seconds_sum" + RATE + ")) / sum(rate(laconic_round_seconds_count" + RATE
                                + "))",
                        "largest",
                        "max(laconic_round_seconds_max)")
                .series(
                        "Participants and responders",
                        "Of the newest round.",
                        "short",
                        "asked",
                        "max(laconic_participants)",
                        "answered",
                        "max(laconic_responders)",
                        "lost",
                        "max(laconic_workers_lost)")
                .series(
                        "Response rate and staleness",
                        "Share of the asked that answered lately; the most rounds that a counted answer was behind.",
                        "short",
                        "response rate",
                        "min(laconic_response_rate)",
                        "largest staleness",
                        "max(laconic_staleness_max)")
                .series(
                        "A node's step",
                        "Mean time of the parts of a step: where a round's time goes at the nodes.",
                        "s",
                        "{{phase}}",
                        "sum by (phase) (rate(laconic_step_seconds_sum" + RATE
                                + ")) / sum by (phase) (rate(laconic_step_seconds_count" + RATE + "))")
                .series(
                        "Longest part of a step",
                        "The largest of the last two minutes, of every member.",
                        "s",
                        "{{instance}} {{phase}}",
                        "max by (instance, phase) (laconic_step_seconds_max{phase!=\"wait\"})")
                .series(
                        "Runs",
                        "Runs that ended, by how.",
                        "short",
                        "{{outcome}}",
                        "sum by (outcome) (laconic_runs_total)")
                .build();
    }
}
