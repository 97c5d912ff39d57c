package laconic.actor.rules;

import java.time.Duration;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import laconic.network.ClusterException;
import laconic.node.Report.Finished.Cause;
import laconic.node.event.Count;

/**
 * The state machine by which a server places a run's nodes on cluster members, and moves them when a member is lost. {@link Hosting} is the
 * member's side. Requests are retried until answered, so a lost message delays a run but never leaves a slot empty.
 *
 * <p>It waits for members, has them host all slots, sends them the table of node addresses, and starts the run. A server that resumes a run
 * first asks every member which slots it still holds. It starts once all slots are found, except those lost earlier. Slots that are not
 * found in time go to other members.
 *
 * <p>A lost member costs a run time or rounds. It ends a run that cannot continue without the lost nodes' state.
 *
 * <p>A cluster for one run limits its number of members. The slots of members that have not arrived count as lost. A surplus member is
 * refused, but only after all hosts have answered since it arrived: it may replace a member that has just been killed.
 *
 * @param <M> a member
 * @param <N> a node's address
 */
public final class Placement<M, N> {

    /** A request to a member. */
    public sealed interface Request permits Recall, Host, Begin {}

    /** Asks which slots of this run the member holds. */
    enum Recall implements Request {
        HOLD
    }

    /**
     * Asks the member to host these slots.
     *
     * @param process the increasing number of the slots' new processes
     * @param returning whether the run has begun without these processes
     */
    public record Host(long process, List<Integer> slots, boolean returning) implements Request {}

    /** Sends version {@code table} of the node addresses, and starts the nodes of {@code process} if needed. Versions increase. */
    public record Begin(long process, long table) implements Request {}

    private enum Phase {
        RECALLING,
        WAITING,
        HOSTING,
        BEGINNING,
        RUNNING,
        OVER
    }

    private static final Duration SETUP_TIMEOUT = Duration.ofMinutes(10);

    /** How long a resumed run that has enough members waits for more of its former ones. */
    private static final long RECALL_GRACE_NANOS = 10_000_000_000L;

    private final PlacementTerms terms;
    private final Function<? super M, String> name;
    private final PlacementEffects<M, N> effects;
    private final Roster<M> roster;
    private final RecallState<M> recalling = new RecallState<>();
    private final OpenRequests<M> open;
    private final Map<M, Long> processes = new HashMap<>();
    private final Map<Integer, N> nodes = new HashMap<>();
    private final SurplusMembers<M> surplus;

    private final FormerHosts formerHosts = new FormerHosts();

    private Phase phase;
    private BitSet reachable = new BitSet();
    private long process;
    private long table;
    private String waitsFor;
    private long now;
    private long deadline;
    private String timeoutReason;
    private Duration setupTimeout = SETUP_TIMEOUT;

    /** For how long the run has lacked a member that had left before the run's start. */
    private long lackedNanos;

    /**
     * @param order of members, which is that of their slots
     * @param now the time of any clock in nanoseconds
     */
    public Placement(
            PlacementTerms terms,
            Comparator<? super M> order,
            Function<? super M, String> name,
            PlacementEffects<M, N> effects,
            long now) {
        this.terms = terms;
        this.name = name;
        this.effects = effects;
        this.now = now;
        roster = new Roster<>(order);
        open = new OpenRequests<>(effects::ask);
        surplus = new SurplusMembers<>(terms.most(), roster, name, effects);
        // Process and table numbers must differ from those of earlier servers.
        process = (long) terms.term() << Integer.SIZE;
        table = process;
        if (terms.term() == 0) {
            enter(Phase.WAITING, terms.timeout(), null);
        } else {
            enter(Phase.RECALLING, terms.resumes() ? terms.timeout() : Duration.ZERO, null);
        }
    }

    private void enter(Phase next, Duration atMost, String reason) {
        phase = next;
        deadline = now + atMost.toNanos();
        timeoutReason = reason;
    }

    /** Updates the members of one kind: {@code all} are in the cluster, and {@code up} are reachable. */
    public void members(String kind, Set<M> all, Set<M> up) {
        roster.update(kind, all, up);
        switch (phase) {
            case RECALLING -> recall();
            case WAITING -> place();
            case OVER -> {}
            case HOSTING, BEGINNING, RUNNING -> reconcile();
        }
    }

    /** A large model gives the machines so much more time to get ready. Call it before {@link #members}. */
    public void allow(Duration modelTime) {
        setupTimeout = SETUP_TIMEOUT.plus(modelTime);
    }

    /** A machine is on its way, so the wait for members begins anew. */
    public void renewWait(long at) {
        if (phase == Phase.WAITING || phase == Phase.RECALLING && terms.resumes()) {
            deadline = at + terms.timeout().toNanos();
        }
    }

    /** Advances the clock, retries unanswered requests, and handles time-outs. */
    public void tick(long to) {
        long passed = to - now;
        now = to;
        open.retry(now);
        surplus.repeatRefusals();
        if (lacksHosts()) {
            awaitHosts(passed);
        } else if (phase == Phase.RECALLING && now >= deadline) {
            resumeRun();
        } else if (phase == Phase.WAITING && now >= deadline) {
            int there = roster.presentMembers();
            if (there < terms.least() && !terms.resumes()) {
                end(
                        ClusterException.NOT_FINISHED,
                        "the run needs " + terms.least() + (terms.least() == 1 ? " member" : " members")
                                + " for workers, and the cluster has " + there + "; it has waited for "
                                + terms.timeout().toSeconds() + " s");
            }
        } else if (phase != Phase.RUNNING && phase != Phase.OVER && now >= deadline) {
            end(ClusterException.NOT_FINISHED, timeoutReason);
        }
    }

    /** Whether a member of a cluster for one run has left while the scripts start, as when it is refused. */
    private boolean lacksHosts() {
        return phase == Phase.HOSTING
                && terms.most() > 0
                && recalling.slots() == 0
                && roster.hosts().size() < terms.least();
    }

    /** The member that comes gets the whole time to start its script. */
    private void awaitHosts(long passed) {
        int here = roster.hosts().size();
        lackedNanos += passed;
        deadline = now + setupTimeout.toNanos();
        reportWaiting(Roster.waiting(terms.least(), here));
        if (lackedNanos >= terms.timeout().toNanos()) {
            end(
                    ClusterException.NOT_FINISHED,
                    "only " + here + " of " + Count.of(terms.least(), "machine") + " came within "
                            + terms.timeout().toSeconds() + " s");
        }
    }

    private void recall() {
        recalling.unasked(roster.reachableMembers()).forEach(member -> open.ask(member, Recall.HOLD, now));
        int slots = recalling.slots();
        boolean answered = !open.awaitsAnyOf(roster.reachableMembers());
        // As many members as before have replied, so the missing slots were lost with their processes.
        boolean allReplied = answered
                && terms.survives()
                && terms.known() > 0
                && roster.reachableMembers().size() >= terms.known();
        if (slots == terms.n()
                || slots > 0 && answered && recalling.isComplete(terms.n(), terms.lost())
                || allReplied) {
            resumeRun();
        } else {
            if (terms.grows() && answered && roster.reachableMembers().size() >= terms.least()) {
                deadline = Math.min(deadline, now + RECALL_GRACE_NANOS);
            } else if (terms.most() > 0 && terms.survives() && answered && 2 * slots > terms.n()) {
                deadline =
                        Math.min(deadline, now + 2 * RECALL_GRACE_NANOS); // A member may die while its server changes.
            }
            reportWaiting("looking for workers that are still running: " + slots + " of " + terms.n() + " are found");
        }
    }

    private void reportWaiting(String what) {
        if (!what.equals(waitsFor)) {
            waitsFor = what;
            effects.notice(what);
        }
    }

    /** Handles a member's reply to a recall: the slots that it holds, possibly none. */
    public void held(M member, long number, Map<Integer, N> there) {
        boolean asked = open.isExpectedReply(member, Recall.class, 0);
        if (asked) {
            open.remove(member);
        }
        if (!there.isEmpty() && !processes.containsKey(member)) { // otherwise the member has newer nodes by now
            if (phase == Phase.RECALLING && asked && recalling.found(member, there.keySet(), terms.n())) {
                effects.seating()
                        .onSeated(
                                name.apply(member),
                                there.keySet().stream().sorted().toList());
                processes.put(member, number);
                nodes.putAll(there);
            } else {
                effects.release(member);
            }
        }
        if (phase == Phase.RECALLING) {
            recall();
        }
    }

    /** This member has the run's checkpoint on its disk. So it is taken first if the run needs only some of the free members. */
    public void prefer(M member) {
        roster.prefer(member);
    }

    private long process(M member) {
        return processes.getOrDefault(member, -1L);
    }

    /** Resumes the run on the members that hold slots. If no member holds any, places all slots anew. */
    private void resumeRun() {
        open.clear();
        if (recalling.slots() == 0) {
            enter(Phase.WAITING, terms.timeout(), null);
            place();
        } else {
            roster.adopt(terms.n(), recalling.tasks, Math.max(1, terms.most()));
            enter(Phase.HOSTING, setupTimeout, "the machines did not get ready in time");
            if (terms.survives()) { // Slots that a free member can host do not miss a round.
                hostUnhosted();
            }
            beginIfHosted();
        }
    }

    private void place() {
        int here = roster.reachableMembers().size();
        int busy = roster.presentMembers() - here;
        if (here >= terms.least()) {
            enter(Phase.HOSTING, setupTimeout, "the machines did not get ready in time");
            int most = terms.members() == 0 ? terms.n() : Math.max(terms.members(), terms.most());
            List<Roster.Task<M>> inOrder = roster.place(terms.n(), most, terms.grows());
            if (terms.resumes() && effects.seating() != Seating.ANY) {
                inOrder.forEach(task -> roster.release(task.member()));
                hostUnhosted();
            } else {
                inOrder.forEach(this::host);
            }
        } else {
            reportWaiting(Roster.waiting(terms.least(), here)
                    + (busy > 0 ? "; others are silent or have another run: " + busy : ""));
        }
    }

    /** A machine gets its former slots back if they are free, because it has their state on its disk. */
    private void hostUnhosted() {
        roster.assignUnhosted((member, slot) -> formerHosts.wasOnMachineOf(name.apply(member), slot))
                .forEach(this::host);
        IntStream.iterate(Seating.BEST, fit -> fit >= 0, fit -> fit - 1)
                .forEach(fit -> roster.assignUnhosted(
                                (member, slot) -> effects.seating().fit(name.apply(member), slot) >= fit)
                        .forEach(this::host));
    }

    private void host(Roster.Task<M> task) {
        effects.seating().onSeated(name.apply(task.member()), task.slots());
        processes.put(task.member(), process);
        open.ask(task.member(), new Host(process++, task.slots(), phase == Phase.RUNNING || terms.term() > 0), now);
    }

    /** Handles a member's reply that it hosts the slots of this process. */
    public void hosted(M member, long number, Map<Integer, N> there) {
        if (!open.isExpectedReply(member, Host.class, number)
                || !((Host) open.of(member)).slots.containsAll(there.keySet())) {
            return;
        }
        open.remove(member);
        roster.confirm(member);
        boolean again = !Collections.disjoint(nodes.keySet(), there.keySet());
        nodes.putAll(there);
        if (phase == Phase.RUNNING) {
            effects.notice(effects.nameOf(name.apply(member)) + " runs " + Roster.workers(there.keySet())
                    + (again || !terms.grows() ? " again" : ""));
            effects.connect(there);
            table++;
            (terms.peerToPeer() ? roster.confirmedHosts() : List.of(member)).forEach(this::begin);
            reportReachable();
        } else {
            beginIfHosted();
        }
    }

    /** A new run needs all its slots, or those of its fewest members. A resumed run needs only those that have a member. */
    private void beginIfHosted() {
        boolean enough = terms.grows() ? open.isEmpty() && roster.hosts().size() >= terms.least() : roster.isComplete();
        if (recalling.slots() > 0 ? open.isEmpty() : enough) {
            beginAll();
        }
    }

    private void beginAll() {
        enter(Phase.BEGINNING, setupTimeout, "the machines did not begin in time");
        table++;
        effects.connect(nodes);
        roster.hosts().forEach(this::begin);
    }

    private void begin(M member) {
        open.ask(member, new Begin(process(member), table), now);
    }

    /** The node addresses, by slot. */
    public Map<Integer, N> nodes() {
        return nodes;
    }

    /** Handles a member's reply that its nodes have the address table and have started. */
    public void begun(M member, long number) {
        if (!open.isExpectedReply(member, Begin.class, number)) {
            return;
        }
        open.remove(member);
        reconcile();
    }

    /** Handles a member's refusal to host slots. */
    public void declined(M member, long number, String why, Cause cause) {
        if (!open.isExpectedReply(member, Host.class, number)) {
            return;
        }
        open.remove(member);
        String reason = effects.nameOf(name.apply(member)) + " declined: " + why;
        if (phase != Phase.RUNNING && recalling.slots() == 0) {
            end(ClusterException.BAD_INPUT, reason, cause);
            return;
        }
        effects.notice(reason);
        roster.decline(member);
        reconcile();
    }

    /** Handles a member's report that it no longer hosts this process, although the run continues. */
    public void released(M member, long number) {
        if (phase != Phase.OVER && number == process(member)) {
            lost(roster.release(member));
            reconcile();
        }
    }

    /** The process number of each member that has confirmed its slots. */
    public Map<M, Long> hosts() {
        Map<M, Long> hosts = new LinkedHashMap<>();
        roster.confirmedHosts().forEach(member -> hosts.put(member, process(member)));
        return hosts;
    }

    /** Which slots each member hosts, or is about to. */
    public List<Roster.Task<M>> tasks() {
        return roster.tasks();
    }

    /** The members that the run needs to begin, in words; null if they are there. */
    public String missingMembers() {
        int here = roster.reachableMembers().size();
        return (phase == Phase.RECALLING || phase == Phase.WAITING) && here < terms.least()
                ? (terms.least() == 1
                        ? "a machine"
                        : (terms.least() - here) + " more of its " + terms.least() + " machines")
                : null;
    }

    /** The slots that no member hosts, with their former members, in words; null if there are none. */
    public String missing() {
        BitSet hosted = roster.confirmedSlots();
        return formerHosts.describe(IntStream.range(0, terms.n()).filter(slot -> !hosted.get(slot)));
    }

    /** The members that are not free for other runs. */
    public Set<M> taken() {
        return phase == Phase.RECALLING ? involved() : phase == Phase.OVER ? Set.of() : Set.copyOf(roster.hosts());
    }

    /** The members that may hold nodes of this run. */
    public Set<M> involved() {
        return Set.copyOf(processes.keySet());
    }

    /** Handles lost members, gives unhosted slots to free members, and advances the phase. */
    private void reconcile() {
        lost(roster.lost());
        if (phase == Phase.BEGINNING && open.isEmpty()) {
            phase = Phase.RUNNING;
            reachable.set(0, terms.n() + 1);
            if (terms.grows()) { // The hub must not wait for workers that have not come.
                reportReachable();
            }
            effects.begin();
        }
        if (phase == Phase.HOSTING || phase == Phase.RUNNING) {
            hostUnhosted();
        }
        if (phase == Phase.HOSTING) {
            beginIfHosted();
        }
        if (phase == Phase.RUNNING) {
            reportReachable();
            refuseSurplus();
        }
    }

    /** Refuses surplus members. A new address table first checks that the hosts are alive, because each must answer it. */
    private void refuseSurplus() {
        if (surplus.findNew()) {
            table++;
            roster.confirmedHosts().forEach(this::begin);
        } else if (open.isEmpty()) {
            surplus.refuseAll();
        }
    }

    private void lost(List<Roster.Task<M>> tasks) {
        for (Roster.Task<M> task : tasks) {
            open.remove(task.member());
            processes.remove(task.member());
            formerHosts.onLost(name.apply(task.member()), task.slots());
            String member = name.apply(task.member());
            String fate = effects.hasLeft(task.member()) ? "has left" : "was lost";
            String reason = effects.nameOf(member) + ", which ran " + Roster.workers(task.slots()) + ", "
                    + (effects.isRemoved(member) ? "was removed" : fate);
            if (phase != Phase.HOSTING && !terms.survives()) {
                end(ClusterException.NOT_FINISHED, reason);
                return;
            }
            effects.notice(reason);
        }
    }

    /**
     * Notifies the hub of the reachable slots: those whose members the cluster has not removed. The run waits for a member that is merely
     * silent, such as during garbage collection or under load, so that pauses do not change a result.
     */
    private void reportReachable() {
        BitSet slots = roster.confirmedSlots();
        slots.set(terms.n());
        if (!slots.equals(reachable)) {
            reachable = slots;
            effects.reachable((BitSet) slots.clone());
        }
    }

    private void end(int exitCode, String reason) {
        end(exitCode, reason, Cause.OTHER);
    }

    private void end(int exitCode, String reason, Cause cause) {
        phase = Phase.OVER;
        open.clear();
        effects.end(exitCode, reason, cause);
    }
}
