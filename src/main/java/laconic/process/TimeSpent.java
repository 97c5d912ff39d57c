package laconic.process;

import java.nio.ByteBuffer;

/**
 * A training loop's seconds in some rounds.
 *
 * @param train the script's own time
 * @param waiting in which the loop stood still, copies included
 * @param exchange from its reports until the next models were there; may overlap with training
 */
record TimeSpent(long rounds, double train, double waiting, double exchange) {

    static final TimeSpent NONE = new TimeSpent(0, 0, 0, 0);

    private static final int BYTES = Integer.BYTES + 3 * Float.BYTES;

    TimeSpent plus(TimeSpent other) {
        return new TimeSpent(
                rounds + other.rounds, train + other.train, waiting + other.waiting, exchange + other.exchange);
    }

    boolean isEmpty() {
        return !(rounds > 0 && train + waiting > 0);
    }

    byte[] bytes() {
        return isEmpty()
                ? Lines.NO_BYTES
                : ByteBuffer.allocate(BYTES)
                        .putInt((int) rounds)
                        .putFloat((float) train)
                        .putFloat((float) waiting)
                        .putFloat((float) exchange)
                        .array();
    }

    static TimeSpent of(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        return bytes.length < BYTES ? NONE : new TimeSpent(in.getInt(), in.getFloat(), in.getFloat(), in.getFloat());
    }
}
