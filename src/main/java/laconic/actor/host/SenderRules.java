package laconic.actor.host;

import laconic.network.frame.FrameCodec;
import laconic.node.Message;
import laconic.node.Report;
import laconic.node.SliceMessage;

/** Checks what a worker or peer may send. A frame's seal proves its sender, and these rules keep the sender from acting as the hub. */
final class SenderRules {

    private SenderRules() {}

    /** Rows, models and the run's end are the hub's reports. A script's report names its own worker. */
    static boolean toHub(FrameCodec.Envelope envelope) {
        Report report = envelope.report();
        return report == null
                || report instanceof Report.Incident
                || report instanceof Report.Script script && script.worker() == envelope.from();
    }

    /**
     * Assignments, grants and evaluations come from the hub only. A worker's call counts as its own, whatever caller it names.
     *
     * @param message null for a report, which the receiver would pass on as its own
     */
    static boolean toWorker(Message message) {
        Message bare = message instanceof SliceMessage.Addressed addressed ? addressed.message() : message;
        return switch (bare) {
            case Message.Downlink _, Message.Uplink _, Message.Update _, Message.Updated _ -> true;
            case Message.Join _, Message.Welcome _, Message.Heartbeat _, Message.NodeFailure _ -> true;
            case Message.Gossip _, SliceMessage.Transfer _, SliceMessage.Ahead _ -> true;
            case Message.Call _, Message.Reply _ -> bare == message;
            case null, default -> false;
        };
    }
}
