package laconic.process.loop;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import laconic.node.Message;
import laconic.node.SliceMessage;
import laconic.process.TimeSpent;

/**
 * Notes when a node sends and receives the messages of its rounds. Two nodes' notes give the time that their messages are under way.
 *
 * <p>Their clocks differ. But as in NTP, the difference cancels in a sum over as many messages in each direction.
 */
final class LinkClock {

    /** In virtual time nobody takes the notes. */
    private static final int ROUNDS_MAX = 2048;

    private static final int SUM_BYTES = 2 * Integer.BYTES + 2 * Long.BYTES;

    /**
     * One end's notes about another node.
     *
     * @param messages in each direction
     * @param rounds the sum of their rounds, which shows whether both ends mean the same messages
     * @param nanos the times of receiving, less the times of sending
     */
    record Sum(int messages, long rounds, long nanos) {

        Sum plus(Sum other) {
            return new Sum(messages + other.messages, rounds + other.rounds, nanos + other.nanos);
        }

        /** For one message there and one back; NaN unless the other end has noted the same messages. */
        double secondsWith(Sum other) {
            return other != null && messages == other.messages && rounds == other.rounds
                    ? Math.max(0, nanos + other.nanos) / 1e9 / messages
                    : Double.NaN;
        }
    }

    private record Note(int peer, int slice, boolean sent) {}

    /** A retry does not count, so a lost message is under way until its retry arrives. */
    private final TreeMap<Long, Map<Note, Long>> rounds = new TreeMap<>();

    private long newest = -1;

    void note(int peer, Message message, boolean sent, long nanos) {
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

    /** The round of the last message; -1 before the first. */
    long newest() {
        return newest;
    }

    /** Sums up the rounds before this one for each other node, and forgets them. */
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

    /** The result of {@link TimeMeter#SPENT}: the loop's time, {@link #newest}, and {@link #takeBefore}. */
    byte[] answer(TimeSpent spent, long end) {
        Map<Integer, Sum> sums = takeBefore(end);
        ByteBuffer out = ByteBuffer.allocate(TimeSpent.BYTES + Long.BYTES + SUM_BYTES * sums.size());
        out.put(spent.bytes()).putLong(newest);
        sums.forEach((peer, sum) ->
                out.putInt(peer).putInt(sum.messages).putLong(sum.rounds).putLong(sum.nanos));
        return out.array();
    }

    /** The sums at the end of an {@link #answer}. */
    static Map<Integer, Sum> read(ByteBuffer in) {
        Map<Integer, Sum> sums = new HashMap<>();
        while (in.remaining() >= SUM_BYTES) {
            sums.put(in.getInt(), new Sum(in.getInt(), in.getLong(), in.getLong()));
        }
        return sums;
    }
}
