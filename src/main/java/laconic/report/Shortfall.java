package laconic.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import laconic.node.Report;
import laconic.node.event.RunEvent;

/**
 * Decides whether the model of a finished run is incomplete: it lacks rows, a site or a peer. A failure that has only cost time, or rows
 * that another epoch has trained, leaves the model complete.
 *
 * @param skips as the scripts have told them
 * @param missing the nodes that were missing at the end, also those that never came
 * @param lacking as the hub of training loops has found it
 * @param lostSteps that were dealt or taken, and have not reached the model
 * @param skippedSteps of absent sites
 * @param leftOut the batches that have twice caused a bad update
 */
record Shortfall(
        Sharing sharing,
        Absences absences,
        List<RunEvent.Skipped> skips,
        Epochs epochs,
        List<Report.Absent> missing,
        RunEvent.Lacking lacking,
        long lostSteps,
        long skippedSteps,
        long leftOut) {

    private static final int NAMED_MAX = 2;

    /** Who trains a node's rows. */
    enum Rows {
        /** Any worker, because the batches are dealt. */
        DEALT,
        /** Only that node, which has a fixed share of common rows, or is a site. */
        FIXED,
        /** Only that node, whose rows belong to the run once it has come: {@code problem.split = own}. */
        BROUGHT,
        /** Laconic knows no rows, as when a script draws its batches itself. */
        UNKNOWN
    }

    /** @param spare how many nodes may be missing, as a range of members allows */
    record Sharing(Rows rows, boolean hasLoop, boolean gossips, int spare) {}

    /**
     * The sentence for the user; empty for a complete model.
     *
     * @param isInjected whether the user has injected a fault that may hit a node
     * @param hasFaults whether the user has injected any fault
     */
    Optional<String> sentence(IntPredicate isInjected, boolean hasFaults) {
        List<String> clauses = new ArrayList<>();
        List<Integer> nodes =
                lackedNodes().stream().filter(node -> !isInjected.test(node)).toList();
        boolean isExcused =
                hasFaults && missing.stream().mapToInt(Report.Absent::node).allMatch(isInjected);
        if (lacking.clause() != null && !isExcused) {
            clauses.add(lacking.clause());
        } else if (!nodes.isEmpty()) {
            clauses.add(ofNodes(nodes));
        } else if (!hasFaults) {
            ofBatches().ifPresent(clauses::add);
        }
        if (leftOut >= Math.max(1, epochs.whole()) && epochs.areKnown() && !hasFaults) { // A bad row spoils each epoch.
            clauses.add(
                    leftOut + (leftOut == 1 ? " batch was" : " batches were") + " left out after repeated bad updates");
        }
        return clauses.isEmpty()
                ? Optional.empty()
                : Optional.of("the run has finished, but its model is incomplete: " + String.join("; ", clauses));
    }

    /** A worker that is only late for the deadlines is not lacked: the user has asked for that. */
    private List<Integer> lackedNodes() {
        boolean areTooFew = missing.size() > sharing.spare;
        IntPredicate isLacked = node -> switch (sharing.rows) {
            case DEALT -> sharing.gossips && areTooFew && hasVanished(node);
            case FIXED -> absences.hasFailed(node) || absences.hasNeverCome(node);
            case BROUGHT -> absences.hasFailed(node);
            case UNKNOWN -> absences.hasFailed(node) && areTooFew;
        };
        return missing.stream().map(Report.Absent::node).filter(isLacked::test).toList();
    }

    /** A hub knows only its own time. */
    private boolean hasVanished(int peer) {
        return lacking.vanished().contains(peer) || absences.hasVanished(peer);
    }

    private String ofNodes(List<Integer> nodes) {
        String kind = sharing.gossips ? "peer" : "worker";
        String named = nodes.stream().map(node -> kind + " " + node).collect(Collectors.joining(" and "));
        boolean isOne = nodes.size() == 1;
        return (nodes.size() > NAMED_MAX ? nodes.size() + " " + kind + "s" : named)
                + (isOne ? " was" : " were") + " missing at the end, "
                + (sharing.rows == Rows.DEALT
                        ? "so the peers' mean lacks " + (isOne ? "its" : "their") + " last steps"
                        : "and nobody has trained " + (isOne ? "its" : "their") + " share of the data");
    }

    /** A dealt step without a loader comes only once. Steps that a script or a site draws by itself are no rows that Laconic knows. */
    private Optional<String> ofBatches() {
        long steps = epochs.areKnown() ? lostSteps + skippedSteps : sharing.rows == Rows.DEALT ? lostSteps : 0;
        if (steps > 0 && epochs.whole() < 2) {
            return Optional.of(steps + (steps == 1 ? " step has" : " steps have")
                    + " not reached it, and no other epoch had the same rows");
        }
        boolean maySkip = sharing.hasLoop && sharing.rows != Rows.DEALT && epochs.areKnown();
        boolean hasSkipped = !absences.gaps().isEmpty() || !skips.isEmpty();
        return maySkip && hasSkipped && !epochs.hasWholeOneBeside(absences.gaps(), skips)
                ? Optional.of("the batches of a failed worker were skipped, and no epoch had all rows"
                        + " (with pace=\"own\" and the automatic settings, the others train such batches)")
                : Optional.empty();
    }
}
