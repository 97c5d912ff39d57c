package laconic.report.metrics;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.Stop;

/** Tracks a run's progress towards its nearest stop criterion, and estimates the remaining time. */
public final class StopProgress implements Consumer<Report> {

    /**
     * A stop criterion.
     *
     * @param name of its key in an experiment file
     * @param at the limit that ends the run, in rounds, bits or seconds, or as a gap
     * @param share the progress towards that limit, from 0 to 1
     */
    public record Criterion(String name, double at, double share) {

        /** The seconds until the limit at the pace so far; NaN if less than a thousandth is done. */
        public double left(double seconds) {
            return share < LEAST_SHARE ? Double.NaN : seconds * (1 - share) / share;
        }
    }

    private static final double LEAST_SHARE = 1e-3;
    private static final double NANOS = 1e9;

    private final Stop stop;
    private Row row = new Row();
    private long round;
    private long bits;
    private double firstGap = Double.NaN;

    public StopProgress(Stop stop) {
        this.stop = stop;
    }

    @Override
    public void accept(Report report) {
        if (report instanceof Report.RoundClosed closed) {
            round = closed.round() + 1;
            bits = closed.upBits() + closed.downBits() + closed.gossipBits();
        } else if (report instanceof Report.Evaluated evaluated) {
            row = evaluated.row();
            round = row.round();
            bits = row.totalBits();
            firstGap = Double.isNaN(firstGap) ? row.gap() : firstGap;
        }
    }

    /** Rounds that are done. */
    public long round() {
        return round;
    }

    /** Payload bits so far. */
    public long bits() {
        return bits;
    }

    /** The criterion of which the largest share is done; one without a name where the run has none that can be foretold. */
    public Criterion nearest(double seconds) {
        List<Criterion> all = new ArrayList<>();
        if (stop.gap() > 0 && firstGap > 0) {
            double share = row.gap() <= stop.gap()
                    ? 1
                    : Math.max(0, Math.log(firstGap / row.gap()) / Math.log(firstGap / stop.gap()));
            all.add(new Criterion("gap", stop.gap(), share));
        }
        if (stop.rounds() != Stop.DEFAULT_ROUND_LIMIT) { // The default limit says nothing about progress.
            add(all, "rounds", stop.rounds(), round, 1);
        }
        add(all, "total-bits", stop.totalBits(), bits, 1);
        add(all, "up-bits", stop.upBits(), row.upBits(), 1);
        add(all, "down-bits", stop.downBits(), row.downBits(), 1);
        add(all, "seconds", stop.nanos(), seconds * NANOS, NANOS);
        return all.stream().max(Comparator.comparingDouble(Criterion::share)).orElse(new Criterion("", Double.NaN, 0));
    }

    private static void add(List<Criterion> all, String name, long limit, double done, double unit) {
        if (limit < Long.MAX_VALUE) {
            all.add(new Criterion(name, limit / unit, Math.min(1, done / limit)));
        }
    }
}
