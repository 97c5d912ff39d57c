package laconic.script.deal;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * The {@link Dealer}'s rule for scripts without {@code pace="own"}: every worker takes every number, up to a limit. A worker may get a turn
 * ahead of the slowest one. From then on it may lead only by a round, so that no worker trains alone at the end.
 */
final class EqualSteps {

    /** A worker that has asked for no step in so many rounds is at a meeting, has ended or has stalled. Nobody waits for it. */
    private static final int AGE_ROUNDS = 6;

    /** A worker's limit goes when the worker has not waited for so many rounds. */
    private static final int LIMITED_ROUNDS = 16;

    /** The worker that another one has last waited for; −1 for none. */
    int awaited = -1;

    /** The first step that must wait, for the asker's round and some later ones. So a late board is right, and a lost hub stops nobody. */
    List<Long> limits(Seat asker, Map<Integer, Seat> seats) {
        long round = asker.note.stride().round();
        Integer slowest = seats.keySet().stream()
                .filter(each -> seats.get(each) != asker && isAwaited(seats.get(each), round))
                .min(Comparator.comparingLong(each -> stepIn(round, seats.get(each).note)))
                .orElse(null);
        if (slowest == null) {
            return List.of();
        }
        Hand.Note other = seats.get(slowest).note;
        if (asker.note.floor() - stepIn(round, other) > (asker.note.waits() ? 0 : turn(other.stride()))) {
            asker.limitedUntil = round + LIMITED_ROUNDS;
            awaited = slowest;
        }
        return LongStream.range(round, Math.min(asker.limitedUntil, round + AGE_ROUNDS))
                .mapToObj(each -> stepIn(each, other) + other.stride().steps() + 1)
                .toList();
    }

    /** A worker that waits only looks slow. Two such workers would hold each other back. */
    private static boolean isAwaited(Seat seat, long round) {
        Hand.Stride stride = seat.note.stride();
        return seat.takesPart()
                && !seat.note.waits()
                && stride.isAwaited()
                && Math.abs(round - stride.round()) < AGE_ROUNDS;
    }

    /** A worker has gone on since its note. */
    private static long stepIn(long round, Hand.Note note) {
        return note.floor()
                + note.stride().steps() * Math.max(0, round - note.stride().round());
    }

    /** Equally fast workers differ by up to the lower bound. The upper bound is what a loop may train while an answer is late. */
    private static long turn(Hand.Stride it) {
        return Math.max(2 * it.steps() + 2, Math.min(it.fragments() * it.steps(), 4 * it.steps() + 32));
    }
}
