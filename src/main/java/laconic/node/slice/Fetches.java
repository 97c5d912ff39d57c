package laconic.node.slice;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import laconic.node.FetchProgress;
import laconic.node.Gradients;
import laconic.node.SliceMessage;

/** Schedules a worker's {@link ModelFetch}es, and tells their progress. */
final class Fetches {

    /** So many ranges of one server travel at once. Two keep the link busy, and the rounds' messages wait behind no more. */
    private static final int OPEN_MAX = 2;

    /** One setback may be an outage. */
    private static final int HOPELESS_SETBACKS = 2;

    private final List<SliceWorker> workers;
    private final List<ModelFetch> fetches;
    private final long[] bounds;
    private final Gradients listener;
    private final BitSet active = new BitSet();
    private long began;
    private long bytes;

    Fetches(List<SliceWorker> workers, SliceSetup setup, Gradients listener) {
        this.workers = workers;
        this.listener = listener;
        bounds = setup.slices().bounds();
        fetches = workers.stream()
                .map(each -> new ModelFetch(each, setup.plan().retry()))
                .toList();
    }

    boolean isActive() {
        return !active.isEmpty();
    }

    boolean isComplete() {
        return fetches.stream().allMatch(ModelFetch::isComplete);
    }

    /** The highest round of any reply; {@link Message.Downlink#NONE} before the first one. */
    long round() {
        return fetches.stream().mapToLong(ModelFetch::round).max().orElseThrow();
    }

    void onNewServer(int slice) {
        fetches.get(slice).restart();
    }

    /** Sends the requests that are due. A worker in the rounds fetches only the slices whose servers have called for it. */
    void proceed(boolean isReturning, long now) {
        if (!isActive()) {
            began = now;
            bytes = 0;
        }
        for (int s = 0; s < fetches.size(); s++) {
            active.set(s, isReturning || workers.get(s).isCalledToFetch());
            if (!active.get(s)) {
                fetches.get(s).restart();
            }
        }
        Map<Integer, Integer> unfinished = new HashMap<>();
        active.stream()
                .filter(s -> fetches.get(s).share() == 1
                        || unfinished.merge(workers.get(s).server(), 1, Integer::sum) <= OPEN_MAX)
                .forEach(s -> fetches.get(s).proceed(round()));
    }

    void onReply(int slice, SliceMessage.RangesReply reply, long now) {
        if (reply.number() == SliceMessage.RangesReply.UNASKED) {
            workers.get(slice).onCallToFetch(reply.downlink().round());
            return;
        }
        fetches.get(slice).onReply(reply);
        bytes += reply.payloadBits() / Byte.SIZE;
        double lacking = active.stream()
                .mapToDouble(s -> (1 - fetches.get(s).share()) * (bounds[s + 1] - bounds[s]))
                .sum();
        double share = 1 - lacking / bounds[fetches.size()];
        if (share > 0 && share < 1) {
            boolean isHopeless = fetches.stream().anyMatch(each -> each.setbacks() >= HOPELESS_SETBACKS);
            listener.onFetch(new FetchProgress(share, bytes, (now - began) / 1e9, isHopeless));
        }
    }

    void retry() {
        fetches.forEach(ModelFetch::retry);
    }
}
