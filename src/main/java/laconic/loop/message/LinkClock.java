package laconic.loop.message;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import laconic.node.Message;
import laconic.node.SliceMessage;

/**
 * Records when a node sends and receives uplinks and downlinks, so that two nodes' records yield the time in transit.
 *
 * <p>The nodes' clocks differ. As in NTP, the offset cancels in a sum over equally many messages in each direction.
 */
public final class LinkClock {

    /** Bounds the number of recorded rounds, because nothing collects the records in virtual time. */
    private static final int ROUNDS_MAX = 2048;

    /**
     * One node's summed timestamps for another node.
     *
     * @param messages the number in each direction
     * @param rounds the sum of their rounds, which shows whether both ends mean the same messages
     * @param nanos the receive times minus the send times
     */
    public record Sum(int messages, long rounds, long nanos) {

        Sum plus(Sum other) {
            return new Sum(messages + other.messages, rounds + other.rounds, nanos + other.nanos);
        }

        /** The mean round-trip time; NaN unless the other end has recorded the same messages. */
        public double secondsWith(Sum other) {
            return other != null && messages == other.messages && rounds == other.rounds
                    ? Math.max(0, nanos + other.nanos) / 1e9 / messages
                    : Double.NaN;
        }
    }

    private record Passage(int peer, int slice, boolean sent) {}

    /** Retries are not recorded, so a lost message counts as in transit until its retry arrives. */
    private final TreeMap<Long, Map<Passage, Long>> rounds = new TreeMap<>();

    /** The round of the last message; -1 before the first. */
    private long newest = -1;
    /** Payload bits since the last {@link #take}, retries included. */
    private long sentBits;

    public void note(int peer, Message message, boolean sent, long nanos) {
        sentBits += sent ? message.payloadBits() : 0;
        int slice = message instanceof SliceMessage.Addressed addressed ? addressed.slice() : 0;
        Message inner = message instanceof SliceMessage.Addressed addressed ? addressed.message() : message;
        long round = inner instanceof Message.Uplink up
                ? up.round()
                : inner instanceof Message.Downlink down ? down.round() : -1;
        if (round >= 0) {
            newest = round;
            rounds.computeIfAbsent(round, absent -> new HashMap<>()).putIfAbsent(new Passage(peer, slice, sent), nanos);
            if (rounds.size() > ROUNDS_MAX) {
                rounds.pollFirstEntry();
            }
        }
    }

    /** Sums the rounds before {@code end} for each other node, and removes them. */
    public Map<Integer, Sum> takeBefore(long end) {
        Map<Integer, Sum> sums = new HashMap<>();
        rounds.headMap(end)
                .forEach((round, notes) -> notes.forEach((note, sent) -> {
                    Long received = notes.get(new Passage(note.peer, note.slice, false));
                    if (note.sent && received != null) {
                        sums.merge(note.peer, new Sum(1, round, received - sent), Sum::plus);
                    }
                }));
        rounds.headMap(end).clear();
        return sums;
    }

    public record Reading(long round, Map<Integer, Sum> sums, long sentBits) {}

    public Reading take(long end) {
        Reading reading = new Reading(newest, takeBefore(end), sentBits);
        sentBits = 0;
        return reading;
    }
}
