package laconic.node.slice;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import laconic.node.Message;
import laconic.node.SliceMessage;

/**
 * Holds a new server's first message until the worker learns of that server. The hub's assignment takes another link, and may come later.
 * If the worker dropped the message, all would wait for the server's first retry, which takes minutes with a large model.
 */
final class EarlyDownlinks {

    record Held(int from, SliceMessage.Addressed message) {}

    private final Map<Integer, Held> bySlice = new TreeMap<>();

    /** Ignores all but a message to a worker from a later term than the assignment has. */
    void offer(int from, Message message, SliceMessage.Assignment known) {
        if (message instanceof SliceMessage.Addressed it
                && (it.message() instanceof Message.Downlink || it.message() instanceof Message.Update)
                && it.slice() >= 0
                && it.slice() < known.hosts().size()
                && it.term() > known.hosts().get(it.slice()).term()) {
            bySlice.put(it.slice(), new Held(from, it));
        }
    }

    List<Held> takeAll() {
        List<Held> all = List.copyOf(bySlice.values());
        bySlice.clear();
        return all;
    }
}
