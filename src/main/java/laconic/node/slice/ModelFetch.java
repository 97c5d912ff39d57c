package laconic.node.slice;

import laconic.node.AdaptiveTimeout;
import laconic.node.Message;
import laconic.node.RetryBounds;
import laconic.node.SliceMessage;

/**
 * Fetches one slice of the model for a returning worker, while the others train. Each reply brings one more range, and the new increments
 * of the earlier ranges. One request is open at a time.
 */
final class ModelFetch {

    private final SliceWorker worker;
    private final AdaptiveTimeout timeout;
    /** The number of the newest request. */
    private long number;

    private boolean open;
    /** How many streams the last reply has covered. */
    private int held;
    /** How many streams the reply before the last one has covered. */
    private int heldBefore;

    private long round = Message.Downlink.NONE;

    /** The other slices' round at the last request. */
    private long followed = Message.Downlink.NONE;

    /** How often the server no longer had the increments of a range that was already fetched. */
    private int setbacks;

    ModelFetch(SliceWorker worker, RetryBounds retry) {
        this.worker = worker;
        timeout = new AdaptiveTimeout(retry.startingAtMin());
    }

    /** The round of the last reply; {@link Message.Downlink#NONE} before the first one. */
    long round() {
        return round;
    }

    /** Whether the worker has all ranges, and the server knows that. */
    boolean isComplete() {
        return Math.min(held, heldBefore) == worker.node.replicas().size();
    }

    /** The share of the slice that the worker has. */
    double share() {
        return (double) held / worker.node.replicas().size();
    }

    int setbacks() {
        return setbacks;
    }

    /** Forgets the progress, as when the slice has a new server. The replicas keep their versions. */
    void restart() {
        open = false;
        held = 0;
        setbacks = 0;
        round = Message.Downlink.NONE;
        followed = Message.Downlink.NONE;
    }

    /** @param newest the highest round of any slice's reply. A complete slice keeps up with the others */
    void proceed(long newest) {
        if (worker.node.joining()) {
            restart();
        } else if (!open && (!isComplete() || newest > Math.max(round, followed))) {
            followed = newest;
            request();
        }
    }

    void onReply(SliceMessage.RangesReply reply) {
        if (open && reply.number() == number) {
            open = false;
            timeout.onReply(worker.nanos());
            heldBefore = held;
            held = worker.takeRanges(reply.downlink());
            setbacks += held > 0 && held <= heldBefore && share() < 1 ? 1 : 0;
            round = reply.downlink().round();
        }
    }

    /** Repeats an overdue request. A complete model is kept up to date, until the worker takes part. */
    void retry() {
        if (open && timeout.isExpired(worker.nanos())) {
            timeout.onRetry(worker.nanos());
            send();
        } else if (!open && isComplete()) {
            request();
        }
    }

    private void request() {
        number++;
        open = true;
        timeout.onRequest(worker.nanos());
        send();
    }

    private void send() {
        worker.toServer(worker.node.requestRanges(number, held));
    }
}
