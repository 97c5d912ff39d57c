package laconic.script.hub;

import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import laconic.node.event.RunEvent;
import laconic.script.message.TimeSpent;
import laconic.script.message.TimeSpent.Figure;

/** Announces once that a worker sets the pace of a run with equal steps. */
final class WaitWatch {

    /** A worker sets the pace if others wait for {@link #SHARE} of two such windows in a row. One window may be a late start. */
    private static final long WINDOW_NANOS = 4_000_000_000L;

    private static final double SHARE = 0.1;

    /** A worker is named only if its steps take this many times as long as the fastest worker's. The others also wait for a lost one. */
    private static final double SLOWER = 1.2;

    private final Map<Integer, TimeSpent> window = new TreeMap<>();
    private final BitSet announced = new BitSet();
    private final Consumer<RunEvent> announce;
    private long beganNanos;

    /** The larger of two shares is announced: a restart may stall a window. */
    private double lastShare;

    WaitWatch(Consumer<RunEvent> announce) {
        this.announce = announce;
    }

    void add(int worker, TimeSpent spent) {
        if (!spent.isEmpty()) {
            window.merge(worker, spent, TimeSpent::plus);
        }
    }

    void onAwaited(int worker, String host, long nanos) {
        if (nanos - beganNanos < WINDOW_NANOS || window.size() < 2) {
            return;
        }
        double fastest = window.values().stream()
                .mapToDouble(WaitWatch::stepSeconds)
                .filter(it -> it > 0)
                .min()
                .orElse(Double.NaN);
        double slower = stepSeconds(window.getOrDefault(worker, TimeSpent.NONE)) / fastest;
        window.remove(worker);
        TimeSpent others = window.values().stream().reduce(TimeSpent.NONE, TimeSpent::plus);
        double share =
                slower >= SLOWER ? Math.min(1 - 1 / slower, others.held() / (others.train() + others.waiting())) : 0;
        if (Math.min(share, lastShare) >= SHARE && !announced.get(worker)) {
            announced.set(worker);
            String name = host.matches("[\\w.-]{1,253}") ? host : "";
            announce.accept(new RunEvent.PaceSetter(worker, name, Math.max(share, lastShare)));
        }
        lastShare = share;
        beganNanos = nanos;
        window.clear();
    }

    private static double stepSeconds(TimeSpent spent) {
        return spent.get(Figure.STEPS) > 0 ? spent.train() / spent.get(Figure.STEPS) : Double.NaN;
    }
}
