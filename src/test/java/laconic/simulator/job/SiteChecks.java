package laconic.simulator.job;

import static laconic.simulator.job.MainJob.require;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import laconic.node.event.SiteTable;
import laconic.script.deal.Ledger;
import laconic.script.deal.Shares;
import laconic.script.message.SiteNote;

/** The sites of a simulated job with own data, and what must hold for them. A site's index differs from its worker's. */
final class SiteChecks {

    /** In a site's own steps. A step takes at least 0.1 s, and a hand grows to about three seconds if notes are lost. */
    private static final int LAG_MAX = 32;

    final boolean needsAll;

    private final int n;
    private final List<Long> counts;
    private final int[] owners;
    private final int[] taken;
    private long lag;

    SiteChecks(int n, int steps, SplittableRandom random) {
        this.n = n;
        counts = random.longs(n, 1, 12).boxed().toList();
        needsAll = random.nextInt(4) > 0;
        owners = IntStream.range(0, steps).map(shares(0)::owner).toArray();
        taken = new int[steps];
    }

    Shares shares(int worker) {
        return new Shares((worker + 1) % n, counts);
    }

    SiteNote note(int worker) {
        List<String> names =
                IntStream.range(0, n).mapToObj(site -> "site " + site).toList();
        return new SiteNote(shares(worker).site(), names, Collections.nCopies(n, null), needsAll, null, Map.of());
    }

    /** What a script saves of a ledger. */
    static Ledger saved(Ledger ledger) {
        List<Ledger.Site> sites = ledger.sites().stream()
                .map(it -> new Ledger.Site(it.trained(), it.skipped(), it.absentNanos(), 0))
                .toList();
        return new Ledger(ledger.settled(), ledger.trained(), ledger.leftOut(), sites);
    }

    /** The time that the slowest site needs. */
    double seconds(long[] stepNanos) {
        return IntStream.range(0, n)
                .mapToDouble(worker -> stepsOf(shares(worker).site()).count() * stepNanos[worker] / 1e9)
                .reduce(0, Math::max);
    }

    private IntStream stepsOf(int site) {
        return IntStream.range(0, owners.length).filter(step -> owners[step] == site);
    }

    void onStep(int worker, long number) {
        require(owners[(int) number] == shares(worker).site(), "worker " + worker + " gets a step of another site");
        taken[(int) number]++;
        for (int site = 0; site < n; site++) {
            lag = Math.max(
                    lag,
                    stepsOf(site)
                            .filter(step -> step < number && taken[step] == 0)
                            .count());
        }
    }

    private static boolean has(double[] model, int step) {
        return model[Scripts.coordinate(step, model.length)] >= 1;
    }

    void checkUndisturbed(double[] model, SiteTable table) {
        require(lag <= LAG_MAX, "a site is " + lag + " steps behind");
        for (int step = 0; step < taken.length; step++) {
            require(
                    taken[step] == 1 && model[Scripts.coordinate(step, model.length)] == 1,
                    "step " + step + " is not trained once");
        }
        for (int site = 0; site < n; site++) {
            SiteTable.Site row = table.sites().get(site);
            require(row.steps() == stepsOf(site).count() && row.absentSeconds() == 0, "the table has " + row);
        }
    }

    /** A step that a lost site could not report counts as missing, also if the model has it. */
    void checkCounts(double[] model, SiteTable table, long lost) {
        long counted = lost;
        for (int site = 0; site < n; site++) {
            SiteTable.Site row = table.sites().get(site);
            long present = stepsOf(site).filter(step -> has(model, step)).count();
            require(row.steps() <= present, "the model has " + present + " steps of " + row);
            counted += row.steps() + row.skipped();
        }
        require(counted == owners.length, counted + " of " + owners.length + " steps are counted");
    }

    /** No site's last step in the model is long before the model's last step. */
    void checkAllTookPart(double[] model, String what) {
        int end = IntStream.range(0, owners.length)
                .filter(step -> has(model, step))
                .reduce(-1, Math::max);
        for (int site = 0; site < n && needsAll; site++) {
            int last = stepsOf(site).filter(step -> has(model, step)).reduce(-1, Math::max);
            long behind =
                    stepsOf(site).filter(step -> last < step && step < end).count();
            require(behind <= LAG_MAX, what + " lacks the last " + behind + " steps of site " + site);
        }
    }
}
