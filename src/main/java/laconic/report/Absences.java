package laconic.report;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import laconic.node.Report;
import laconic.report.directory.IncidentMark;

/** Tells from a run's incidents which workers were lost, and for how long. A worker that has not come yet is not lost. */
final class Absences {

    /** The kind of the mark of a worker that was not there at the start, as {@code workers-min} allows. */
    static final String VACANT = "worker_vacant";

    /** The kind of the mark of a peer at its own pace that is lost with its last steps. */
    static final String VANISHED = "peer_vanished";

    static final Set<String> LOST = Set.of("worker_lost", "peer_lost");
    static final Set<String> RETURNED = Set.of("worker_returned", "peer_returned");

    /** The kind of the mark of a round in which a node was there, but had no update. */
    private static final String DECLINED = "declined";

    /** The rounds from one up to another, in which a node has trained nothing. */
    record Gap(double from, double until) {}

    private final List<Gap> gaps = new ArrayList<>();
    private final Set<Integer> declined = new HashSet<>();
    private final Set<Integer> vanished = new HashSet<>();

    /** The newest mark of each node that has ever been absent. */
    private final Map<Integer, IncidentMark> newest = new HashMap<>();

    private final SortedMap<Integer, Long> missed = new TreeMap<>();

    Absences(Collection<IncidentMark> marks) {
        marks.forEach(this::add);
    }

    /** Whether a node is lost or has returned. */
    static boolean isChange(IncidentMark mark) {
        return LOST.contains(mark.kind()) || RETURNED.contains(mark.kind());
    }

    private void add(IncidentMark mark) {
        if (mark.kind().equals(DECLINED)) {
            declined.add(mark.node());
            gaps.add(new Gap(mark.round(), mark.round()));
        } else if (mark.kind().equals(VANISHED)) {
            vanished.add(mark.node());
        } else if (RETURNED.contains(mark.kind())) {
            vanished.remove(mark.node());
            IncidentMark left = newest.get(mark.node());
            if (left != null && !RETURNED.contains(left.kind()) && mark.round() > left.round()) {
                gaps.add(new Gap(left.round(), mark.round()));
            }
            count(mark.node(), (long) mark.round(), missed);
            newest.put(mark.node(), mark);
        } else if (mark.kind().equals(VACANT) || LOST.contains(mark.kind()) && !isLost(mark.node())) {
            newest.put(mark.node(), mark);
        }
    }

    private boolean isLost(int node) {
        return newest.containsKey(node) && LOST.contains(newest.get(node).kind());
    }

    /** Whether a node that is missing at the end is lost or has no updates, and is not just late. */
    boolean hasFailed(int node) {
        return isLost(node) || declined.contains(node);
    }

    boolean hasVanished(int peer) {
        return vanished.contains(peer);
    }

    /** Those that have ended. */
    List<Gap> gaps() {
        return gaps;
    }

    private void count(int node, long until, Map<Integer, Long> into) {
        if (isLost(node) && until > newest.get(node).round()) {
            into.merge(node, until - (long) newest.get(node).round(), Long::sum);
        }
    }

    /** Whether the hub reports a worker as lost only because it has never come. With slices a round may close before the report. */
    boolean isVacancy(Report.Incident lost, int workersMin) {
        return newest.containsKey(lost.node())
                ? hasNeverCome(lost.node())
                : lost.node() >= workersMin && lost.round() <= 1;
    }

    boolean hasNeverCome(int worker) {
        return newest.containsKey(worker) && newest.get(worker).kind().equals(VACANT);
    }

    /** The number of workers that have never come. */
    int vacancies() {
        return (int) newest.keySet().stream().filter(this::hasNeverCome).count();
    }

    boolean hasLostAny() {
        return vacancies() < newest.size();
    }

    boolean isEmpty() {
        return newest.isEmpty();
    }

    /** For each node that was lost, the rounds that it has missed for that reason in a run of these rounds. */
    SortedMap<Integer, Long> missedRounds(long rounds, List<Report.Absent> atEnd) {
        SortedMap<Integer, Long> all = new TreeMap<>(missed);
        atEnd.forEach(each -> count(each.node(), rounds, all));
        return all;
    }
}
