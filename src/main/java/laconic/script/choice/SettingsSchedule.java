package laconic.script.choice;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import laconic.compress.Compressor;
import laconic.node.event.MeasuredLinks;
import laconic.node.event.RunEvent;
import laconic.node.slice.SliceLayout;

/** The automatic settings on one machine, as the hub's {@link Calibration} decides them. A round's settings stay once somebody has asked for them. */
public final class SettingsSchedule implements RoundSettings {

    static final int SCHEDULE_MAX = 64;

    /** The settings by their first round. */
    private final TreeMap<Long, AutomaticChoice> schedule = new TreeMap<>();

    private final Map<Integer, List<Times>> untold = new HashMap<>();
    private final UplinkSchedule uplink;
    private final int uplinkRank;
    private final boolean spreadsUplinks;
    private long newestRound = -1;
    private Supplier<MeasuredLinks> links = () -> MeasuredLinks.UNKNOWN;
    private Calibration.Decision decision;

    /** @param spreadsUplinks false in gossip, where neighbours must send the same coordinates */
    public SettingsSchedule(SliceLayout slices, long dimension, UplinkFactors factors, boolean spreadsUplinks) {
        this(
                AutomaticChoice.smallest(1, slices.widest(dimension)),
                new UplinkSchedule(dimension, factors),
                factors.rank(),
                spreadsUplinks);
    }

    /** For a run that chooses only its local steps. */
    static SettingsSchedule ofSteps() {
        return new SettingsSchedule(StepSearch.FIRST, new UplinkSchedule(1, UplinkFactors.NONE), 0, false);
    }

    private SettingsSchedule(AutomaticChoice first, UplinkSchedule uplink, int uplinkRank, boolean spreadsUplinks) {
        this.spreadsUplinks = spreadsUplinks;
        this.uplinkRank = uplinkRank;
        this.uplink = uplink;
        decision = new Calibration.Decision(0, 0, 0, first, List.of());
        schedule.put(Long.MIN_VALUE, decision.choice());
    }

    @Override
    public synchronized void expectLinks(Supplier<MeasuredLinks> measured) {
        links = measured;
    }

    private synchronized AutomaticChoice at(long round) {
        newestRound = Math.max(newestRound, round);
        return schedule.get(schedule.floorKey(Math.max(round, schedule.firstKey())));
    }

    @Override
    public int steps(long round) {
        return at(round).steps();
    }

    @Override
    public int fragments(long round) {
        return at(round).fragments();
    }

    @Override
    public synchronized int turns(long round) {
        newestRound = Math.max(newestRound, round);
        return uplink.turns(round);
    }

    @Override
    public boolean overlaps(long round) {
        return at(round).overlaps();
    }

    @Override
    public Compressor compressor(long round) {
        return at(round).compressor();
    }

    @Override
    public int uplinkRank() {
        return uplinkRank;
    }

    /** The boards of a machine's workers may overtake each other. */
    public synchronized void follow(Calibration.Decision next) {
        if (next == null || next.hub() == decision.hub() && next.count() <= decision.count()) {
            return;
        }
        decision = next;
        schedule.tailMap(Math.max(next.from(), newestRound + 1)).clear();
        if (!next.choice().equals(schedule.lastEntry().getValue())) {
            schedule.put(Math.max(next.from(), newestRound + 1), next.choice());
        }
        if (schedule.size() > SCHEDULE_MAX) {
            schedule.pollFirstEntry();
        }
        planUplink();
    }

    private void planUplink() {
        if (spreadsUplinks) {
            uplink.plan(Math.max(newestRound + 1, schedule.lastKey()), decision.choice(), links.get(), untold.size());
        }
    }

    /** A worker of this machine has finished a round. Returns news for the user; null for none. */
    public synchronized RunEvent onRound(int worker, Times times) {
        untold.computeIfAbsent(worker, absent -> new ArrayList<>()).add(times);
        uplink.onRound(times);
        planUplink();
        return uplink.takeNews(worker);
    }

    /** Null if the worker has finished no round since the last call. */
    public synchronized Calibration.Timings take(int worker) {
        return untold.getOrDefault(worker, List.of()).isEmpty()
                ? null
                : new Calibration.Timings(
                        untold.put(worker, new ArrayList<>()), newestRound, links.get(), decision.result());
    }
}
