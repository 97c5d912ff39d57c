package laconic.actor.wire;

import java.util.HashMap;
import java.util.Map;
import laconic.node.Message;
import laconic.node.SliceMessage;
import laconic.replica.CatchUp;
import laconic.report.metrics.Traffic;

/** Classifies one sender's outgoing messages for traffic metrics: new data, resync (a retry or a repair), or control. */
public final class FramePhases {

    /** The messages of one kind to one receiver, about one slice. */
    private record Series(int to, int slice, Class<?> kind) {}

    private final Map<Series, Long> newest = new HashMap<>();

    public Traffic.Phase of(int to, Message message) {
        return message instanceof SliceMessage.Addressed addressed
                ? of(new Series(to, addressed.slice(), addressed.message().getClass()), addressed.message())
                : of(new Series(to, -1, message.getClass()), message);
    }

    private Traffic.Phase of(Series series, Message message) {
        if (message instanceof Message.Downlink downlink) {
            boolean state = downlink.offers().stream().anyMatch(CatchUp.Snapshot.class::isInstance);
            return first(series, downlink.round()) && !state ? Traffic.Phase.DATA : Traffic.Phase.RESYNC;
        }
        if (message instanceof Message.Update) {
            return Traffic.Phase.DATA;
        }
        if (message instanceof Message.Uplink uplink) {
            return first(series, uplink.round()) ? Traffic.Phase.DATA : Traffic.Phase.RESYNC;
        }
        if (message instanceof Message.Exchange exchange) {
            return first(series, exchange.offer().version()) ? Traffic.Phase.DATA : Traffic.Phase.RESYNC;
        }
        return message.payloadBits() > 0 ? Traffic.Phase.RESYNC : Traffic.Phase.CONTROL;
    }

    private boolean first(Series series, long number) {
        boolean newer = number > newest.getOrDefault(series, Long.MIN_VALUE);
        newest.merge(series, number, Math::max);
        return newer;
    }
}
