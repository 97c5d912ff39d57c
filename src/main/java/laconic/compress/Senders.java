package laconic.compress;

/**
 * Says which workers send a fragment. They rotate: with two of four, workers 0 and 1 send it in one turn, and workers 2 and 3 in the next.
 * A random sample would give no round by which a step has surely arrived, and dealing, meetings and the run's end need that round.
 *
 * @param count the workers that send in a round
 */
public record Senders(int count, int workers) {

    public static final Senders ALL = new Senders(1, 1);

    /** The nearest whole number of workers, and at least one. */
    public static Senders of(double share, int workers) {
        return new Senders((int) Math.max(1, Math.round(share * workers)), workers);
    }

    /** Within so many turns in a row, each worker sends each fragment. */
    public int turns() {
        return (workers - 1) / count + 1;
    }

    /** @param turn the rounds that carry the model once */
    boolean includes(int worker, long round, int turn) {
        long group = Math.floorDiv(round, turn) + Math.floorMod(round, turn);
        return Math.floorMod(worker - group * count, workers) < count;
    }
}
