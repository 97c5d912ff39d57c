package laconic.process.loop;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import laconic.node.Message;
import laconic.node.SliceMessage;
import laconic.process.TimeSpent;

/**
 * Records when a node sends and receives uplinks and downlinks, so that two nodes' records yield the time in transit.
 *
 * <p>The nodes' clocks differ. As in NTP, the offset cancels in a sum over equally many messages in each direction.
 */
final class LinkClock {

    /** Bounds the number of recorded rounds, because nothing collects the records in virtual time. */
    private static final int ROUNDS_MAX = 2048;

    private static final int SUM_BYTES = 2 * Integer.BYTES + 2 * Long.BYTES;

    /**
     * One node's summed timestamps for another node.
     *
     * @param messages the number in each direction
     * @param rounds the sum of their rounds, which shows whether both ends mean the same messages
     * @param nanos the receive times minus the send times
     */
    record Sum(int messages, long rounds, long nanos) {

        Sum plus(Sum other) {
            return new Sum(messages + other.messages, rounds + other.rounds, nanos + other.nanos);
        }

        /** The mean round-trip time; NaN unless the other end has recorded the same messages. */
        double secondsWith(Sum other) {
            return other != null && messages == other.messages && rounds == other.rounds
                    ? Math.max(0, nanos + other.nanos) / 1e9 / messages
                    : Double.NaN;
        }
    }

    private record Note(int peer, int slice, boolean sent) {}

    /** Retries are not recorded, so a lost message counts as in transit until its retry arrives. */
    private final TreeMap<Long, Map<Note, Long>> rounds = new TreeMap<>();

    /** The round of the last message; -1 before the first. */
    private long newest = -1;
    /** Payload bits since the last {@link #answer}, retries included. */
    private long sentBits;

    void note(int peer, Message message, boolean sent, long nanos) {
        sentBits += sent ? message.payloadBits() : 0;
        int slice = message instanceof SliceMessage.Addressed addressed ? addressed.slice() : 0;
        Message inner = message instanceof SliceMessage.Addressed addressed ? addressed.message() : message;
        long round = inner instanceof Message.Uplink up
                ? up.round()
                : inner instanceof Message.Downlink down ? down.round() : -1;
        if (round >= 0) {
            newest = round;
            rounds.computeIfAbsent(round, absent -> new HashMap<>()).putIfAbsent(new Note(peer, slice, sent), nanos);
            if (rounds.size() > ROUNDS_MAX) {
                rounds.pollFirstEntry();
            }
        }
    }

    /** Sums the rounds before {@code end} for each other node, and removes them. */
    Map<Integer, Sum> takeBefore(long end) {
        Map<Integer, Sum> sums = new HashMap<>();
        rounds.headMap(end)
                .forEach((round, notes) -> notes.forEach((note, sent) -> {
                    Long received = notes.get(new Note(note.peer, note.slice, false));
                    if (note.sent && received != null) {
                        sums.merge(note.peer, new Sum(1, round, received - sent), Sum::plus);
                    }
                }));
        rounds.headMap(end).clear();
        return sums;
    }

    /**
     * The result of {@link TimeMeter#SPENT}: the loop's time, {@link #newest}, {@link #takeBefore}, the bits sent, and the turns.
     *
     * @param call the call's arguments. A hub of an earlier release does not ask for the bits, or for the turns
     */
    byte[] answer(TimeSpent spent, String... call) {
        Map<Integer, Sum> sums = takeBefore(Long.parseLong(call[1]));
        boolean withBits = call.length > 2;
        boolean withTurns = call.length > 3;
        int more = (withBits ? Long.BYTES : 0) + (withTurns ? Float.BYTES : 0);
        ByteBuffer out = ByteBuffer.allocate(TimeSpent.BYTES + Long.BYTES + SUM_BYTES * sums.size() + more);
        out.put(spent.bytes()).putLong(newest);
        sums.forEach((peer, sum) ->
                out.putInt(peer).putInt(sum.messages).putLong(sum.rounds).putLong(sum.nanos));
        if (withBits) {
            out.putLong(sentBits);
        }
        if (withTurns) {
            out.putFloat(
                    (float) spent.status().getOrDefault(TimeSpent.TURNS, 0.0).doubleValue());
        }
        sentBits = 0;
        return out.array();
    }

    /** Parses the sums of an {@link #answer}. */
    static Map<Integer, Sum> read(ByteBuffer in) {
        Map<Integer, Sum> sums = new HashMap<>();
        while (in.remaining() >= SUM_BYTES) {
            sums.put(in.getInt(), new Sum(in.getInt(), in.getLong(), in.getLong()));
        }
        return sums;
    }
}
