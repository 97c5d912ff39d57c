package laconic.cluster.wire;

import java.util.Arrays;
import laconic.metrics.Traffic;
import laconic.node.Message;
import laconic.node.SliceMessage;
import laconic.replica.CatchUp;

/** Classifies one sender's outgoing messages for traffic metrics: new data, resync (a retry or a repair), or control. */
public final class FramePhases {

    private final long[] newest;

    /** @param nodes the number of receivers */
    public FramePhases(int nodes) {
        newest = new long[nodes];
        Arrays.fill(newest, Long.MIN_VALUE);
    }

    public Traffic.Phase of(int to, Message message) {
        if (message instanceof SliceMessage.Addressed addressed) {
            return of(to, addressed.message());
        }
        if (message instanceof Message.Downlink downlink) {
            boolean state = downlink.offers().stream().anyMatch(CatchUp.Snapshot.class::isInstance);
            return first(to, downlink.round()) && !state ? Traffic.Phase.DATA : Traffic.Phase.RESYNC;
        }
        if (message instanceof Message.Update) {
            return Traffic.Phase.DATA;
        }
        if (message instanceof Message.Uplink uplink) {
            return first(to, uplink.round()) ? Traffic.Phase.DATA : Traffic.Phase.RESYNC;
        }
        if (message instanceof Message.Exchange exchange) {
            return first(to, exchange.offer().version()) ? Traffic.Phase.DATA : Traffic.Phase.RESYNC;
        }
        return message.payloadBits() > 0 ? Traffic.Phase.RESYNC : Traffic.Phase.CONTROL;
    }

    private boolean first(int to, long number) {
        boolean newer = number > newest[to];
        newest[to] = Math.max(newest[to], number);
        return newer;
    }
}
