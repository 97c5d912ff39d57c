package laconic.node.server;

import java.util.Arrays;
import java.util.BitSet;
import java.util.stream.IntStream;
import laconic.method.Responders;
import laconic.method.ServerMethod;
import laconic.node.Plan;

/**
 * What a server knows, and what a round does to it: {@link #begin}, {@link #count} and {@link #apply}. These steps send nothing. So a live round
 * and the replay of its log entry share them, and give the same bits.
 */
final class ServerState {

    final Plan plan;
    final RoundPolicy policy;
    final ServerStreams ends;
    final ServerMethod.ServerHalf half;
    final Uplinks uplinks;
    final Round round;
    final RoundStatistics statistics;

    /** Whether the method has opened the next round under an earlier server. Some methods take their step then. */
    boolean wasOpened;

    /** The workers that the newest round has sampled, perhaps with repeats. */
    int[] asked = {};

    ServerState(ServerMethod method, Plan plan, RoundPolicy policy, int term, ServerMethod.Scratch scratch) {
        this.plan = plan;
        this.policy = policy;
        ends = new ServerStreams(plan, method.streams(), scratch);
        half = method.server(ends);
        uplinks = new Uplinks(plan, ends, term);
        round = new Round(plan.n(), method.firstRound() - 1);
        statistics = new RoundStatistics(plan.n(), round.number());
    }

    /** The reachable workers whose answers the open round lacks. */
    IntStream awaited() {
        return round.waiting().stream().filter(round.reachable()::get);
    }

    /** Begins the next round: samples workers and lets the method write its downlinks. */
    void begin() {
        round.begin();
        ends.clearCoins();
        asked = policy.next(round.number(), statistics.answered(), half);
        if (!wasOpened) {
            half.open(round.number(), asked);
        }
        wasOpened = false;
        round.needsEveryone(half.needsEveryone(round.number()));
        for (int i : asked) {
            uplinks.forget(i);
            statistics.begin(i, round.number());
            round.ask(i);
        }
    }

    /** Folds the uplinks that count into the replicas, and returns their weights. {@code away} are the unreachable workers. */
    Responders count(int[] away) {
        round.close();
        BitSet arrived = (BitSet) round.open().clone();
        arrived.andNot(round.waiting());
        int[] answered = arrived.stream().toArray();
        int[] workers = Arrays.stream(policy.isAsynchronous() ? answered : asked)
                .filter(uplinks::counts)
                .toArray();
        Attendance attendance = uplinks.attendance;
        attendance.onRoundClosed(round.number(), workers, away);
        Responders weighted =
                policy.weigh(workers, attendance.members(), i -> uplinks.link(i).responseRate());
        int participants = answered.length;
        if (!policy.isAsynchronous()) {
            participants = round.open().cardinality();
            round.open().stream()
                    .filter(i -> !attendance.isLost(i))
                    .forEach(i -> uplinks.link(i).recordResponse(uplinks.counts(i)));
            round.dropMissing();
        }
        uplinks.fold(Arrays.stream(workers).distinct().toArray());
        statistics.close(round.number(), participants, answered, workers);
        return weighted;
    }

    /** Lets the method close the round. */
    void apply(Responders weighted) {
        ends.beforeClose();
        half.close(round.number(), weighted);
        uplinks.releaseBuffers();
    }
}
