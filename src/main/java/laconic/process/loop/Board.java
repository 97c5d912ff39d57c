package laconic.process.loop;

import java.util.Map;
import laconic.process.deal.Hand;

/**
 * The hub's answer to a {@link Note}.
 *
 * @param slowest the slowest other worker's round, step, and steps taken in that round; null if there is none
 * @param hands by lane
 * @param effectiveWorkers as {@link laconic.process.deal.Dealer#effectiveWorkers}; 0 if nothing is dealt
 */
record Board(long[] slowest, Map<Integer, Hand.Board> hands, double effectiveWorkers) {

    /** Also reads the answer of an earlier release, which is only {@code slowest}, and the lack of an answer. */
    static Board of(byte[] reply) {
        Board board = reply == null ? null : Note.read(reply, Board.class);
        return board != null ? board : new Board(reply == null ? null : Note.read(reply, long[].class), Map.of(), 0);
    }
}
