package laconic.process;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/** Thread-safe map of what training loops gather, by key. Of the keys that a single round uses, only the newest are retained. */
final class KeyedValues<T> {

    /** So few keys suffice, because a worker is at most one gather ahead of those that wait for it. */
    private static final int RETAINED = 8;

    private final Map<String, T> values = new HashMap<>();
    private final Deque<String> ofRounds = new ArrayDeque<>();

    synchronized T get(String key) {
        return values.get(key);
    }

    synchronized void put(String key, T value) {
        if (values.put(key, value) == null && (key.startsWith("meeting ") || key.startsWith("waiting "))) {
            ofRounds.add(key);
            if (ofRounds.size() > RETAINED) {
                values.remove(ofRounds.remove());
            }
        }
    }
}
