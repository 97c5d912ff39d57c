package laconic.research.claims;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import laconic.experiment.trial.Trial;
import laconic.node.Row;
import laconic.objective.Problem;
import laconic.objective.ReferenceOptimum;
import laconic.report.page.Plot;
import laconic.research.batch.RunHistory;
import laconic.research.claims.Finding.Measured;

/** Tests the permanent loss of workers with atypical data: the server either continues to use their memories, or averages without them. */
final class LostWorkers {

    /** Virtual time of a round. */
    private static final int ROUND_MILLIS = 3;

    private static final int POINTS = 50;

    /**
     * Workers that are lost.
     *
     * @param name of the claim
     * @param n workers at the start
     * @param lost how many of them are lost, the last ones
     * @param at round in which that happens
     */
    private record Case(String name, String method, int n, int lost, int at, int rounds) {

        String text(boolean loses, String lostOnes) {
            String crashes = IntStream.range(n - lost, n)
                    .filter(i -> loses)
                    .mapToObj(i -> "{ node = worker-" + i + ", at = " + at * ROUND_MILLIS + "ms }")
                    .collect(Collectors.joining(", "));
            return "workers = " + n + ", network { latency = 1ms, compute = 1ms }\n"
                    + "problem { type = logistic, data { type = synthetic, rows = 300, features = 20"
                    + " }, split = by-label, l2 = 1e-3 }\n"
                    + "method { type = " + method + " }\n"
                    + "participation { quorum = 0.2, lost = " + lostOnes + " }\n"
                    + "faults { crash = [ " + crashes + " ] }\n"
                    + "evaluate.every = " + rounds / POINTS + ", stop.rounds = " + rounds + "\n";
        }
    }

    /** @param others f − f* at the end, over the data of those that are left */
    private record End(RunHistory history, double others) {

        double gap() {
            return history.last().gap();
        }
    }

    private LostWorkers() {}

    static List<Claim> claims() {
        String mcm = "mcm, up { type = qsgd, levels = 4 }, down { type = qsgd, levels = 4 }";
        String ef21 = "ef21, up { type = top-k, ratio = 0.2 }";
        return List.of(
                claim(new Case("lost-workers-diana", "diana, up { type = qsgd, levels = 4 }", 3, 1, 100, 300)),
                claim(new Case("lost-workers-ef21", ef21, 3, 1, 200, 600)),
                claim(new Case("lost-workers-mcm", mcm, 3, 1, 200, 600)),
                claim(new Case("lost-workers-early", ef21, 5, 3, 5, 600)));
    }

    private static Claim claim(Case each) {
        return new Claim(
                "lost-workers",
                each.name,
                "What a server remembers of lost workers keeps the run from the optimum; where they leave the mean, it"
                        + " goes on to that of the others' data.",
                "docs/research/faults.md",
                laboratory -> find(laboratory, each));
    }

    private static Finding find(Laboratory laboratory, Case each) throws InterruptedException {
        List<End> ends = laboratory.each(
                List.of(each.text(false, "stand-in"), each.text(true, "stand-in"), each.text(true, "leave")),
                trial -> end(trial, each.n - each.lost));
        End whole = ends.get(0);
        End standIn = ends.get(1);
        End leave = ends.get(2);
        return Finding.of(
                "gap at the end, at most a tenth of that where memories stand in",
                Finding.BOUNDS,
                List.of(
                        Measured.beside("memories stand in", standIn.gap(), "%.1e"),
                        Measured.atMost("nobody lost", standIn.gap() / 10, whole.gap()),
                        Measured.atMost("they leave: over the others' data", standIn.gap() / 10, leave.others),
                        Measured.beside("over all", leave.gap(), "%.1e")),
                Laboratory.semilog(
                        each.name + ", " + each.lost + " of " + each.n + " lost after " + each.at + " rounds",
                        "round",
                        "gap over all data",
                        List.of(curve("nobody lost", whole), curve("stand in", standIn), curve("leave", leave))));
    }

    private static Plot.Curve curve(String label, End end) {
        return Laboratory.curve(label, end.history, Row::round, Row::gap);
    }

    /** Runs a trial, and evaluates its model with the data of the first {@code left} workers alone. */
    private static End end(Trial trial, int left) {
        RunHistory history = Laboratory.simulated(trial);
        Problem all = trial.problem();
        Problem others = Problem.of(
                all.type(), IntStream.range(0, left).mapToObj(all::local).toList(), all.start());
        double reached = others.value(history.finished().model());
        return new End(history, reached - ReferenceOptimum.of(others).value());
    }
}
