package laconic.script.worker;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/** Thread-safe map of what training loops gather, by key. Of the keys that a single round uses, only the newest are retained. */
public final class KeyedValues<T> {

    /** So few keys suffice, because a worker is at most one gather ahead of those that wait for it. */
    private static final int RETAINED = 8;

    private final Map<Object, T> values = new HashMap<>();
    private final Deque<Object> ofRounds = new ArrayDeque<>();

    public synchronized T get(Object key) {
        return values.get(key);
    }

    public synchronized void put(Object key, T value, boolean isBrief) {
        if (values.put(key, value) == null && isBrief) {
            ofRounds.add(key);
            if (ofRounds.size() > RETAINED) {
                values.remove(ofRounds.remove());
            }
        }
    }
}
