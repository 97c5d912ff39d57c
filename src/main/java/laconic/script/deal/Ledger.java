package laconic.script.deal;

import java.util.List;

/**
 * What has become of a dealer's lowest numbers. Each script saves the newest ledger, and a new dealer begins with it.
 *
 * @param settled no lower number is dealt again
 * @param trained how many of these numbers a worker has reported as done: their steps are in the common model
 * @param leftOut how many of them are left out, because their batches have spoiled two workers
 * @param sites empty for common data
 */
public record Ledger(long settled, long trained, long leftOut, List<Site> sites) {

    public static final Ledger EMPTY = new Ledger(0, 0, 0, List.of());

    /**
     * The numbers of one site.
     *
     * @param skipped while the site was absent
     * @param owed how many the site must train until the model has learned it again. No script saves this: a checkpoint has all sites
     */
    public record Site(long trained, long skipped, long absentNanos, long owed) {

        static final Site NONE = new Site(0, 0, 0, 0);

        Site afterStep() {
            return new Site(trained + 1, skipped, absentNanos, Math.max(0, owed - 1));
        }

        Site afterSkip(long owedMax) {
            return new Site(trained, skipped + 1, absentNanos, Math.min(owedMax, owed + 1));
        }

        Site afterAbsence(long nanos) {
            return new Site(trained, skipped, absentNanos + nanos, owed);
        }
    }
}
