package laconic.network.link;

import java.util.ArrayList;
import java.util.List;

/** Notes when a link's bytes have arrived, until the next acknowledgement tells their sender. See {@link Deliveries}. */
final class Arrivals {

    /**
     * @param bytes all that have arrived so far, on the control connection and on its bulk connections
     * @param millis by the receiver's clock
     * @param late the receiver's {@link laconic.network.socket.Lateness} so far
     */
    record Arrival(long bytes, long millis, long late) {}

    /** The most that one acknowledgement tells. */
    static final int COUNT_MAX = 255;

    /** Only the last arrival of such a period is told. */
    private static final long PERIOD_MILLIS = 10;

    private final List<Arrival> untold = new ArrayList<>();
    private long bytes;
    private long periodBegan;

    void add(int moreBytes, long millis, long late) {
        bytes += moreBytes;
        if (!untold.isEmpty() && (millis - periodBegan < PERIOD_MILLIS || untold.size() == COUNT_MAX)) {
            untold.removeLast();
        } else {
            periodBegan = millis;
        }
        untold.add(new Arrival(bytes, millis, late));
    }

    List<Arrival> take() {
        List<Arrival> taken = List.copyOf(untold);
        untold.clear();
        return taken;
    }
}
