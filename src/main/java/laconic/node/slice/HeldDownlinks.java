package laconic.node.slice;

import java.util.ArrayList;
import java.util.List;
import laconic.node.Message;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.ProgressHeartbeat;
import laconic.node.Timer;

/**
 * One slice's downlink that has come before the gradient of the round before, as after an {@link Overlap early uplink}. The script may read
 * the model until it reports, and a checkpoint needs all slices in one round. So the downlink waits, and heartbeats tell the server why.
 */
final class HeldDownlinks {

    record Held(int from, Message message) {}

    private final ProgressHeartbeat heartbeat;

    /** The downlink, and the server's retries. */
    private final List<Held> held = new ArrayList<>();

    private long round = Message.Downlink.NONE;

    HeldDownlinks(Plan plan) {
        heartbeat = new ProgressHeartbeat(Timer.Cause.HOLDING, plan);
    }

    /** {@link Message.Downlink#NONE} if nothing is held. */
    long round() {
        return round;
    }

    void add(int from, Message message, long of, Outbox out) {
        held.add(new Held(from, message));
        round = of;
        heartbeat.start(of, out);
    }

    /** Null for a stale timer. */
    Message.Heartbeat heartbeatFor(Timer timer, Outbox out) {
        return heartbeat.onTimer(timer, out);
    }

    List<Held> takeAll() {
        List<Held> all = List.copyOf(held);
        held.clear();
        round = Message.Downlink.NONE;
        heartbeat.stop();
        return all;
    }
}
