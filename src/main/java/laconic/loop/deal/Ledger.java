package laconic.loop.deal;

/**
 * What has become of a dealer's lowest numbers. Each script saves the newest ledger, and a new dealer begins with it.
 *
 * @param settled no lower number is dealt again
 * @param trained how many of these numbers a worker has reported as done: their steps are in the common model
 * @param leftOut how many of them are left out, because their batches have spoiled two workers
 */
public record Ledger(long settled, long trained, long leftOut) {

    public static final Ledger EMPTY = new Ledger(0, 0, 0);
}
