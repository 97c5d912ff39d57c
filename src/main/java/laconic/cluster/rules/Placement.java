package laconic.cluster.rules;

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
import laconic.cluster.protocol.ClusterException;
import laconic.frame.FrameVersions;

/**
 * Where the nodes of a run are: the server's side, as a state machine that hears members and asks them. What it asks it asks again
 * until it is answered, so that a lost message delays a run and never leaves a slot dead; {@link Hosting} is the other side.
 *
 * <p>It waits for members, has them host all slots, tells them where everybody is, and begins. From then on it gives the slots of a
 * lost member to another. Where a server takes a run up, it asks every member first what it still holds, and begins when all slots
 * are found that were not lost before; where some are not in time, others get them.
 *
 * <p>A lost member costs a run time, or rounds; it ends one that cannot go on without all that its nodes knew.
 *
 * @param <M> a member
 * @param <N> where a node is
 */
public final class Placement<M, N> {

    /** What a member is asked. */
    public sealed interface Question permits Recall, Host, Begin {}

    /** What do you hold of this run? */
    enum Recall implements Question {
        /** The only such question. */
        HOLD
    }

    /**
     * Host these slots.
     *
     * @param process the number of the slots' new processes, which grows
     * @param returning whether the run has begun without them
     */
    public record Host(long process, List<Integer> slots, boolean returning) implements Question {}

    /**
     * Here is everybody; begin, if you have not.
     *
     * @param process of the slots that the member hosts
     * @param table the number of this state of things, which grows
     */
    public record Begin(long process, long table) implements Question {}

    /** Does what a placement has decided. */
    public interface Effects<M, N> {

        /** Asks a member, for the first time or again. */
        void ask(M member, Question question);

        /** The member need not hold anything for this run. */
        void release(M member);

        /** The hub finds these nodes there from now on. */
        void connect(Map<Integer, N> nodes);

        /** All nodes are there and know each other: the hub begins. */
        void begin();

        /** The hub can reach these slots only. */
        void reachable(BitSet slots);

        /** Tells a waiting person. */
        void notice(String text);

        /** There will be no run, or it cannot go on. */
        void end(int exitCode, String reason);
    }

    /**
     * What is placed.
     *
     * @param n how many slots
     * @param gossip whether nodes send to each other, and not only to the hub
     * @param survives whether the run goes on without some of them
     * @param members on how many, for which it waits; 0: on all that are there, one at least
     * @param term how many servers had the run before this one
     * @param resumes whether members may hold nodes of it
     * @param known how many members the last server had; 0 where that is not known
     * @param lost the slots that the run had to do without then
     * @param wires what this server speaks
     * @param timeout how long to wait for members
     */
    public record Terms(
            int n,
            boolean gossip,
            boolean survives,
            int members,
            int term,
            boolean resumes,
            int known,
            BitSet lost,
            FrameVersions wires,
            Duration timeout) {

        private int least() {
            return Math.max(1, Math.min(members, n));
        }
    }

    private enum Phase {
        RECALLING,
        WAITING,
        HOSTING,
        BEGINNING,
        RUNNING,
        OVER
    }

    private static final class Open {
        private final Question question;
        private long at;

        Open(Question question, long at) {
            this.question = question;
            this.at = at;
        }
    }

    private static final Duration SETUP_TIMEOUT = Duration.ofMinutes(10);
    private static final long AGAIN_NANOS = 2_000_000_000L;

    private final Terms terms;
    private final Function<? super M, String> name;
    private final Effects<M, N> effects;
    private final Roster<M> roster;
    private final RecallState<M> recalling = new RecallState<>();
    private final Map<M, Open> open = new LinkedHashMap<>();
    private final Map<M, Long> processes = new HashMap<>();
    private final Map<Integer, N> nodes = new HashMap<>();
    private Phase phase;
    private BitSet reachable = new BitSet();
    private FrameVersions wires;
    private long process;
    private long table;
    private String waitsFor;
    private long now;
    private long until;
    private String otherwise;

    /**
     * @param order of members, which is that of their slots
     * @param now the time of any clock in nanoseconds
     */
    public Placement(
            Terms terms,
            Comparator<? super M> order,
            Function<? super M, String> name,
            Effects<M, N> effects,
            long now) {
        this.terms = terms;
        this.name = name;
        this.effects = effects;
        this.now = now;
        roster = new Roster<>(order);
        wires = terms.wires;
        // No process and no table of an earlier server's has these numbers.
        process = (long) terms.term << Integer.SIZE;
        table = process;
        if (terms.term == 0) {
            awaitMembers();
        } else {
            enter(Phase.RECALLING, terms.resumes ? terms.timeout : Duration.ZERO, null);
        }
    }

    private void enter(Phase next, Duration atMost, String reason) {
        phase = next;
        until = now + atMost.toNanos();
        otherwise = reason;
    }

    private void awaitMembers() {
        enter(Phase.WAITING, terms.timeout, null);
    }

    /** The members of a kind that are in the cluster, and those of them that are reachable. */
    public void members(String kind, Set<M> all, Set<M> up) {
        roster.update(kind, all, up);
        switch (phase) {
            case RECALLING -> recall();
            case WAITING -> place();
            case OVER -> {}
            default -> watch();
        }
    }

    /** Time has come to this moment: asks again what is unanswered, and gives up what is overdue. */
    public void tick(long to) {
        now = to;
        for (Map.Entry<M, Open> each : List.copyOf(open.entrySet())) {
            if (now - each.getValue().at >= AGAIN_NANOS) {
                each.getValue().at = now;
                effects.ask(each.getKey(), each.getValue().question);
            }
        }
        if (phase == Phase.RECALLING && now >= until) {
            takeUp();
        } else if (phase == Phase.WAITING && now >= until) {
            int there = roster.presentMembers();
            if (there < terms.least() && !terms.resumes) {
                end(
                        ClusterException.NOT_FINISHED,
                        "the run needs " + terms.least() + " members that host nodes, and the cluster has " + there
                                + "; it has waited for " + terms.timeout.toSeconds() + " s");
            }
        } else if (phase != Phase.RUNNING && phase != Phase.OVER && now >= until) {
            end(ClusterException.NOT_FINISHED, otherwise);
        }
    }

    private void ask(M member, Question question) {
        open.put(member, new Open(question, now));
        effects.ask(member, question);
    }

    private boolean answers(M member, Class<? extends Question> kind, long number) {
        Open asked = open.get(member);
        if (asked == null || !kind.isInstance(asked.question)) {
            return false;
        }
        return !(asked.question instanceof Host host && host.process != number
                || asked.question instanceof Begin begin && begin.table != number);
    }

    private void recall() {
        recalling.unasked(roster.reachableMembers()).forEach(member -> ask(member, Recall.HOLD));
        int slots = recalling.slots();
        boolean answered = Collections.disjoint(open.keySet(), roster.reachableMembers());
        // As many as there were have said what they hold: what is not found was lost with its processes.
        boolean everybody = answered
                && terms.survives
                && terms.known > 0
                && roster.reachableMembers().size() >= terms.known;
        if (slots == terms.n || slots > 0 && answered && recalling.complete(terms.n, terms.lost) || everybody) {
            takeUp();
        } else {
            waits("waiting for the members that hold the run's nodes: " + slots + " of " + terms.n + " are found");
        }
    }

    private void waits(String what) {
        if (!what.equals(waitsFor)) {
            waitsFor = what;
            effects.notice(what);
        }
    }

    /**
     * A member holds these slots, or none, for this server.
     *
     * @param theirs the one version that they speak, or what the member speaks where they have not begun
     */
    public void held(M member, long number, Map<Integer, N> there, FrameVersions theirs) {
        boolean asked = answers(member, Recall.class, 0);
        if (asked) {
            open.remove(member);
        }
        if (!there.isEmpty() && !processes.containsKey(member)) { // else it has newer ones by now
            if (phase == Phase.RECALLING && asked && recalling.found(member, there.keySet(), terms.n)) {
                processes.put(member, number);
                nodes.putAll(there);
                narrow(member, theirs);
            } else {
                effects.release(member);
            }
        }
        if (phase == Phase.RECALLING) {
            recall();
        }
    }

    private long process(M member) {
        return processes.getOrDefault(member, -1L);
    }

    /** Goes on with the members that hold slots; where nobody does, with any. */
    private void takeUp() {
        open.clear();
        if (recalling.slots() == 0) {
            awaitMembers();
            place();
        } else {
            roster.take(terms.n, recalling.tasks());
            enter(Phase.HOSTING, SETUP_TIMEOUT, "the members did not get ready in time");
            if (terms.survives) { // Slots that a free member can host do not miss a round.
                roster.adoptions().forEach(this::host);
            }
            beginIfHosted();
        }
    }

    private void place() {
        int here = roster.reachableMembers().size();
        int busy = roster.presentMembers() - here;
        if (here >= terms.least()) {
            enter(Phase.HOSTING, SETUP_TIMEOUT, "the members did not get ready in time");
            roster.place(terms.n, terms.members == 0 ? terms.n : terms.members).forEach(this::host);
        } else {
            waits("waiting for " + terms.least() + " members, " + here + " are here"
                    + (busy > 0 ? "; others are silent or have another run: " + busy : ""));
        }
    }

    private void host(Roster.Task<M> task) {
        processes.put(task.member(), process);
        ask(task.member(), new Host(process++, task.slots(), phase == Phase.RUNNING || terms.term > 0));
    }

    /** A member hosts the slots of this process. */
    public void hosted(M member, long number, Map<Integer, N> there, FrameVersions theirs) {
        if (!answers(member, Host.class, number)) {
            return;
        }
        if (wires.and(theirs).none()) {
            declined(member, number, "wire versions differ: " + theirs + " there, " + wires + " in this run");
            return;
        }
        open.remove(member);
        roster.settle(member);
        nodes.putAll(there);
        if (phase == Phase.RUNNING) {
            effects.notice(name.apply(member) + " hosts nodes " + there.keySet() + " again");
            effects.connect(there);
            table++;
            (terms.gossip ? roster.settledHosts() : List.of(member)).forEach(this::begin);
            tellReachable();
        } else {
            narrow(member, theirs);
            beginIfHosted();
        }
    }

    /** A new run needs all its slots. One that is taken up needs those that have a member. */
    private void beginIfHosted() {
        if (recalling.slots() > 0 ? open.isEmpty() : roster.complete()) {
            beginAll();
        }
    }

    /** The run speaks no version that a member does not. */
    private void narrow(M member, FrameVersions theirs) {
        FrameVersions all = wires.and(theirs);
        if (all.newest() < wires.newest()) {
            effects.notice("the run speaks wire version " + all.newest() + ", the newest of " + name.apply(member));
        }
        wires = all;
    }

    private void beginAll() {
        enter(Phase.BEGINNING, SETUP_TIMEOUT, "the members did not begin in time");
        wires = new FrameVersions(wires.newest(), wires.newest());
        table++;
        effects.connect(nodes);
        roster.hosts().forEach(this::begin);
    }

    private void begin(M member) {
        ask(member, new Begin(process(member), table));
    }

    /** What the run can be spoken in; one version once it is to begin. */
    public FrameVersions wires() {
        return wires;
    }

    /** Where all nodes are. */
    public Map<Integer, N> nodes() {
        return nodes;
    }

    /** A member's slots know everybody and have begun. */
    public void begun(M member, long number) {
        if (!answers(member, Begin.class, number)) {
            return;
        }
        open.remove(member);
        watch();
    }

    /** A member cannot host what it was asked to. */
    public void declined(M member, long number, String why) {
        if (!answers(member, Host.class, number)) {
            return;
        }
        open.remove(member);
        String reason = name.apply(member) + " declined: " + why;
        if (phase != Phase.RUNNING && recalling.slots() == 0) {
            end(ClusterException.BAD_INPUT, reason);
            return;
        }
        effects.notice(reason);
        roster.decline(member);
        watch();
    }

    /** A member hosts nothing of this process any more, though the run goes on. */
    public void released(M member, long number) {
        if (phase != Phase.OVER && number == process(member)) {
            lost(roster.release(member));
            watch();
        }
    }

    /** Which process's slots a member hosts, for those that do. */
    public Map<M, Long> hosts() {
        Map<M, Long> hosts = new LinkedHashMap<>();
        roster.settledHosts().forEach(member -> hosts.put(member, process(member)));
        return hosts;
    }

    /** Which slots each member hosts, or is about to. */
    public List<Roster.Task<M>> tasks() {
        return roster.tasks();
    }

    /** Who is not free for other runs. */
    public Set<M> taken() {
        return phase == Phase.RECALLING ? involved() : phase == Phase.OVER ? Set.of() : Set.copyOf(roster.hosts());
    }

    /** Whoever may hold something of this run. */
    public Set<M> involved() {
        return Set.copyOf(processes.keySet());
    }

    /** Looks who was lost, who is back, and who can take the slots that nobody hosts. */
    private void watch() {
        lost(roster.lost());
        if (phase == Phase.BEGINNING && open.isEmpty()) {
            phase = Phase.RUNNING;
            reachable.set(0, terms.n + 1);
            effects.begin();
        }
        if (phase == Phase.HOSTING || phase == Phase.RUNNING) {
            roster.adoptions().forEach(this::host);
        }
        if (phase == Phase.HOSTING) {
            beginIfHosted();
        }
        if (phase == Phase.RUNNING) {
            tellReachable();
        }
    }

    private void lost(List<Roster.Task<M>> tasks) {
        for (Roster.Task<M> task : tasks) {
            open.remove(task.member());
            processes.remove(task.member());
            String reason =
                    "member " + name.apply(task.member()) + ", which hosts nodes " + task.slots() + ", was lost";
            if (phase != Phase.HOSTING && !terms.survives) {
                end(ClusterException.NOT_FINISHED, reason);
                return;
            }
            effects.notice(reason);
        }
    }

    /**
     * Tells the hub whom it can reach: all whose members the cluster has not given up. A member that is merely silent, for a
     * pause of its garbage collector or on a loaded machine, is waited for, so that such pauses do not change a result.
     */
    private void tellReachable() {
        BitSet slots = roster.settledSlots();
        slots.set(terms.n);
        if (!slots.equals(reachable)) {
            reachable = slots;
            effects.reachable((BitSet) slots.clone());
        }
    }

    private void end(int exitCode, String reason) {
        phase = Phase.OVER;
        open.clear();
        effects.end(exitCode, reason);
    }
}
