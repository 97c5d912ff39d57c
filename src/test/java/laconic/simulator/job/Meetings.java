package laconic.simulator.job;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** How far one {@link StandInLoop} has come among its script's meetings, and the status by which the other scripts learn that. */
final class Meetings {

    static final int COUNT = 2;

    /** As in {@code meetings.py}. */
    private static final int SKIPPED_ROUNDS = 2;

    private int passed;
    private boolean isWaiting;

    /** Ten times the next round, plus the meetings at which the script has arrived with all its steps sent. */
    private long published;

    /** By the next round. A real status names the round since which its script waits, so it also answers for earlier rounds. */
    private final TreeMap<Long, Long> everPublished = new TreeMap<>(Map.of(Long.MIN_VALUE, 0L));

    int passed() {
        return passed;
    }

    boolean areOver() {
        return passed == COUNT;
    }

    /** Whether the script is at a meeting. */
    boolean isWaiting() {
        return isWaiting;
    }

    void arrive() {
        isWaiting = true;
    }

    /** The meetings that the script has passed, or is at. */
    int reached() {
        return passed + (isWaiting ? 1 : 0);
    }

    /** With the report of this round. A script that departs holds up no meeting. */
    void publish(long round, boolean hasSentAllSteps, boolean isDeparting) {
        published = 10 * (round + 1) + (!hasSentAllSteps ? passed : isDeparting ? COUNT : reached());
        everPublished.tailMap(round + 1).clear(); // The run may have returned to a checkpoint.
        everPublished.put(round + 1, published);
    }

    boolean hasPublishedArrival() {
        return isWaiting && published % 10 > passed;
    }

    boolean hasPublishedEnd() {
        return published % 10 == COUNT;
    }

    long status() {
        return published;
    }

    long status(long round) {
        return everPublished.floorEntry(round).getValue();
    }

    /** Returns whether the script goes on, because this list of all statuses has no script that it must wait for. */
    boolean pass(byte[] list, long round) {
        boolean haveAllCome = Stream.of(new String(list, StandardCharsets.UTF_8).split("\\D+"))
                .skip(1)
                .mapToLong(Long::parseLong)
                .allMatch(each -> each / 10 < round - SKIPPED_ROUNDS || each % 10 > passed);
        if (haveAllCome) {
            isWaiting = false;
            passed++;
        }
        return haveAllCome;
    }
}
