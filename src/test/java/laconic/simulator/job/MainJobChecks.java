package laconic.simulator.job;

import static laconic.simulator.job.MainJob.require;

import java.util.Arrays;
import java.util.List;
import java.util.function.DoublePredicate;
import laconic.node.Report;
import laconic.node.event.RunEvent;
import laconic.node.event.SiteTable;
import laconic.node.event.Tally;

/** What must hold when a {@link MainJob} has ended. */
final class MainJobChecks {

    private static final int UNSPREAD_MAX = 4;
    private static final int LEAD_MAX = 16;

    private final MainJob job;
    private final Fate fate;
    private final Scripts scripts;
    private final List<StandInLoop> loops;
    private final SiteChecks sites;
    private final int n;
    private final int steps;

    MainJobChecks(MainJob job) {
        this.job = job;
        fate = job.fate;
        scripts = job.scripts;
        loops = scripts.loops;
        sites = scripts.sites;
        n = scripts.n;
        steps = scripts.steps;
    }

    void run() {
        Report.Finished end = told(Report.Finished.class).get(0);
        if (sites != null && end.hasFailed()) {
            checkKeptModel(end);
            return;
        }
        require(end.cause() == Report.Finished.Cause.TRAINED, "the run has " + end.ending());
        Report.ModelFile file = last(Report.ModelFile.class);
        checkEnd(file);
        if (scripts.graph != null) {
            checkGossip(file.numbers());
        } else if (scripts.hasEqualSteps) {
            checkEqualSteps(file.numbers());
        } else if (sites == null) {
            checkSteps(file.numbers());
        } else {
            checkSites(file.numbers());
        }
        checkFate(file.round());
    }

    private <T> List<T> told(Class<T> kind) {
        return job.told(kind);
    }

    private <T> T last(Class<T> kind) {
        return told(kind).stream().reduce((a, b) -> b).orElseThrow();
    }

    private void checkEnd(Report.ModelFile file) {
        boolean isMissed = !told(RunEvent.Warning.class).isEmpty()
                || !told(Report.Finished.class).get(0).absent().isEmpty();
        for (StandInLoop loop : loops) {
            boolean isThere = job.now - loop.now < MainJob.SECOND / 10 && !loop.isGone && loop.hasTrained();
            if (loop.finalModel != null
                    || isThere && !(isMissed && (fate.is(Fate.Kind.OUTAGE) || fate.is(Fate.Kind.REMOVAL)))) {
                require(
                        Arrays.equals(loop.finalModel, file.numbers()),
                        "worker " + loop.worker + " lacks the final model");
            }
            if (isThere && loop.finalModel != null) {
                require(loop.hasExited, "the script of worker " + loop.worker + " still runs");
                require(
                        !loop.owesLastState || loop.lastState == file.round(),
                        "worker " + loop.worker + " has no last checkpoint");
            }
        }
        require(!told(Tally.class).isEmpty(), "the steps are not counted");
    }

    private static long stepsWith(double[] model, int count, DoublePredicate times) {
        return Scripts.stepsWith(model, count, times).count();
    }

    /** A lost slice takes its last round along, and says so. */
    private void checkSteps(double[] model) {
        long missing = stepsWith(model, steps, times -> times < 1);
        long reported = told(RunEvent.Batches.class).stream()
                .filter(RunEvent.Batches::areMissed)
                .mapToLong(RunEvent.Batches::more)
                .sum();
        require(
                missing <= reported || !told(RunEvent.SliceLost.class).isEmpty(),
                missing + " steps are missing, and " + reported + " are reported");
        require(missing == 0 || !fate.is(Fate.Kind.RESTART) || !job.hasReliableNetwork(), "a restart has cost steps");
        boolean isUndisturbed =
                (fate.is(Fate.Kind.NOTHING) || fate.is(Fate.Kind.DEPARTURE)) && job.hasReliableNetwork();
        if (isUndisturbed || fate.is(Fate.Kind.NOTHING) || fate.is(Fate.Kind.SILENCE)) {
            require(
                    stepsWith(model, steps, times -> times == 1) == steps,
                    "no worker is lost, but not each step is trained once");
        }
        if (isUndisturbed) {
            require(
                    told(RunEvent.Trouble.class).stream()
                            .allMatch(each -> fate.is(Fate.Kind.DEPARTURE) && each instanceof RunEvent.Warning),
                    "without a failure: " + told(RunEvent.Trouble.class));
        }
    }

    /** Nobody repeats the steps of a lost worker. */
    private void checkEqualSteps(double[] model) {
        require(stepsWith(model, steps, times -> times > n) == 0, "a worker has trained a step twice");
        if (fate.is(Fate.Kind.NOTHING)) {
            require(stepsWith(model, steps, times -> times == n) == steps, "not every worker has trained every step");
            require(job.lead <= LEAD_MAX, "a worker is " + job.lead + " steps ahead");
            require(told(RunEvent.Trouble.class).isEmpty(), "without a failure: " + told(RunEvent.Trouble.class));
        }
    }

    /** A lost peer takes along the part of its last steps that had not spread yet. */
    private void checkGossip(double[] mean) {
        if (fate.is(Fate.Kind.NOTHING) && job.hasReliableNetwork()) {
            require(
                    stepsWith(mean, steps, share -> Math.abs(n * share - 1) < 1e-4) == steps,
                    "the mean does not have each step once");
            require(
                    told(RunEvent.Trouble.class).stream()
                            .allMatch(each -> each.text().contains("do not agree")),
                    "without a failure: " + told(RunEvent.Trouble.class));
        }
        long missing = stepsWith(mean, steps, share -> n * share < 0.1);
        require(missing <= UNSPREAD_MAX * n || sites != null, missing + " steps are missing");
    }

    private void checkSites(double[] model) {
        if (fate.is(Fate.Kind.NOTHING)) {
            sites.checkUndisturbed(model, last(SiteTable.class));
            require(told(RunEvent.Trouble.class).isEmpty(), "without a failure: " + told(RunEvent.Trouble.class));
        }
        if (told(RunEvent.SliceLost.class).isEmpty()) {
            long lost = told(RunEvent.Untrained.class).stream()
                    .mapToLong(RunEvent.Untrained::lost)
                    .sum();
            sites.checkCounts(model, last(SiteTable.class), lost);
        }
        sites.checkAllTookPart(model, "the final model");
    }

    private void checkKeptModel(Report.Finished end) {
        require(
                !fate.is(Fate.Kind.NOTHING) && sites.needsAll && end.reason().contains("all sites took part"),
                "the run has " + end.ending());
        sites.checkAllTookPart(asCounts(last(Report.ModelFile.class).numbers()), "the kept model");
        sites.checkAllTookPart(asCounts(scripts.checkpoints.lastEntry().getValue()), "the newest checkpoint");
    }

    /** A peer has only its share of each step. */
    private double[] asCounts(double[] model) {
        return scripts.graph == null
                ? model
                : Arrays.stream(model).map(share -> n * share < 0.1 ? 0 : 1).toArray();
    }

    private void checkFate(long rounds) {
        if (fate.is(Fate.Kind.NOTHING)) {
            require(
                    loops.stream().allMatch(each -> each.metInRound == loops.get(0).metInRound),
                    "the workers meet in different rounds");
            require(
                    stepsWith(asCounts(loops.get(0).atMeeting), steps / 2, times -> times >= 1) == steps / 2,
                    "the meeting lacks steps");
            require(
                    loops.stream().allMatch(each -> Arrays.equals(each.atMeeting, loops.get(0).atMeeting)),
                    "the workers have different models fate.at() the meeting");
            require(rounds < 60 || !told(RunEvent.Chosen.class).isEmpty(), "no settings are chosen");
            require(
                    scripts.fragments.values().stream()
                                    .filter(each -> each.size() > 1)
                                    .count()
                            <= rounds / 4,
                    "the machines have different settings");
        } else if (fate.is(Fate.Kind.SILENCE)) {
            require(loops.get(fate.victim()).finalModel != null, "the silent worker lacks the final model");
        } else if (fate.is(Fate.Kind.DEPARTURE) && job.now > (fate.at() + Fate.NOTICE_SECONDS) * MainJob.SECOND) {
            require(loops.get(fate.victim()).isGone, "the departure takes too long");
        } else if (job.keptAtOnce != Long.MAX_VALUE) {
            require(
                    told(RunEvent.WentBack.class).stream()
                            .allMatch(each -> Math.max(0, each.round()) >= job.keptAtOnce),
                    "the stop has cost rounds");
        } else if (fate.is(Fate.Kind.STOP)
                && loops.get(0).round > scripts.wantedCheckpoint + 3
                && scripts.wantedCheckpoint > 0) {
            require(
                    told(Report.Checkpointed.class).stream().anyMatch(each -> each.round() >= scripts.wantedCheckpoint),
                    "the hub knows no last checkpoint");
            require(
                    told(RunEvent.WentBack.class).stream().allMatch(each -> each.round() >= scripts.wantedCheckpoint),
                    "the stop has cost rounds");
        }
        for (StandInLoop loop : loops.subList(n, loops.size())) {
            require(
                    loop.hasTrained() || rounds - job.begunAt.get(loop) < 60,
                    "worker " + loop.worker + " does not return");
        }
    }
}
