package laconic.script.hub;

import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import laconic.node.event.Limit;
import laconic.node.event.MeasuredLinks;
import laconic.node.event.RunEvent;
import laconic.node.event.WorkerNames;
import laconic.script.message.Note;

/**
 * Announces a run's {@link Limit}, and again when that changes. It collects the workers' measurements, lets {@link Limits} judge each, and
 * announces what most of the recent ones agree on.
 */
final class LimitWatch {

    /** The fewest rounds of a measurement. Its ends cut through rounds, which would distort the shares of a shorter one. */
    private static final int ROUNDS = 8;

    /** So many measurements have a vote. So a checkpoint or an evaluation changes nothing. */
    private static final int VOTES = 6;

    private static final int VOTES_MIN = 2;

    private final Consumer<RunEvent> events;
    private final Map<Integer, Workload> workloads = new TreeMap<>();
    private final Map<Integer, MeasuredLinks> links = new HashMap<>();
    private final BitSet present = new BitSet();
    private final Deque<Advice> votes = new ArrayDeque<>();
    private Advice announced = Advice.UNCLEAR;

    LimitWatch(Consumer<RunEvent> events) {
        this.events = events;
    }

    /** @param name null for none */
    void hear(int worker, WorkerNames.Name name, Note.Meter meter) {
        String machine = name == null ? null : name.machine();
        present.set(worker);
        workloads.merge(worker, Workload.of(worker, machine, meter), Workload::plus);
    }

    void hear(int worker, MeasuredLinks measured) {
        links.put(worker, measured);
    }

    /** The others have waited for that worker, so the open measurement is void. */
    void onLost(int worker) {
        if (present.get(worker)) {
            present.clear(worker);
            links.remove(worker);
            workloads.clear();
        }
    }

    /**
     * @param hasChosen false during a search, whose trials show no limit
     * @param seriesShare as {@link laconic.script.choice.Calibration#seriesShare}
     */
    void onReport(boolean hasChosen, double seriesShare, boolean ownPace) {
        if (hasChosen
                && workloads.values().stream().allMatch(each -> each.spent().rounds() < ROUNDS)) {
            return;
        }
        List<Workload> all = List.copyOf(workloads.values());
        workloads.clear();
        // A worker without steps evaluates, starts again or fetches the model. Such rounds are not typical.
        if (hasChosen
                && all.size() > 1
                && all.size() == present.cardinality()
                && all.stream().allMatch(Workload::hasTrained)) {
            vote(new Limits(all, new LinkLoads(all, links, seriesShare), ownPace).advice());
        }
    }

    /** An announced limit is taken back only when it has no vote left. So a close call does not come and go. */
    private void vote(Advice advice) {
        votes.add(advice);
        if (votes.size() > VOTES) {
            votes.remove();
        }
        boolean hasWon = advice != Advice.UNCLEAR && votesFor(advice) >= Math.max(VOTES_MIN, votes.size() / 2 + 1);
        Advice now = hasWon ? advice : votesFor(announced) == 0 ? Advice.UNCLEAR : announced;
        if (!now.agreesWith(announced)) {
            announced = now;
            events.accept(now.event());
        }
    }

    private long votesFor(Advice advice) {
        return votes.stream().filter(advice::agreesWith).count();
    }
}
