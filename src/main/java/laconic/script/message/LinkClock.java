package laconic.script.message;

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

    /** Payload bits, retries included. {@code uplinks} are a part of {@code sent}. */
    public record Bits(long sent, long uplinks, long received) {

        public static final Bits NONE = new Bits(0, 0, 0);

        public Bits plus(Bits more) {
            return new Bits(sent + more.sent, uplinks + more.uplinks, received + more.received);
        }
    }

    private record Passage(int peer, int slice, boolean sent) {}

    /** Retries are not recorded, so a lost message counts as in transit until its retry arrives. */
    private final TreeMap<Long, Map<Passage, Long>> rounds = new TreeMap<>();

    /** The round of the last message; -1 before the first. */
    private long newest = -1;
    /** Since the last {@link #take}. */
    private Bits bits = Bits.NONE;

    public void note(int peer, Message message, boolean sent, long nanos) {
        int slice = message instanceof SliceMessage.Addressed addressed ? addressed.slice() : 0;
        Message inner = message instanceof SliceMessage.Addressed addressed ? addressed.message() : message;
        long payload = message.payloadBits();
        bits = bits.plus(
                sent ? new Bits(payload, inner instanceof Message.Uplink ? payload : 0, 0) : new Bits(0, 0, payload));
        long round = inner instanceof Message.Uplink up
                ? up.round()
                : inner instanceof Message.Downlink down ? down.round() : -1;
        if (sent && inner instanceof Message.Exchange exchange) {
            newest = exchange.offer().version() - 1;
        } else if (round >= 0) {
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

    public record Reading(long round, Map<Integer, Sum> sums, Bits bits) {}

    public Reading take(long end) {
        Reading reading = new Reading(newest, takeBefore(end), bits);
        bits = Bits.NONE;
        return reading;
    }
}
