package laconic.actor.rules;

import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import laconic.node.Report.Finished.Cause;

/**
 * Simulates the placement of a run's slots on members under seeded crashes and lost, duplicated or reordered messages. Members restart
 * empty; servers restart and resume the run. A minute after the last fault, every slot must have a host that knows the others' addresses,
 * or the run must have ended with a reason.
 */
public final class PlacementSwarm {

    private static final long SECOND = 1_000_000_000L;
    private static final long SESSION = 77;

    /** The nodes of one process: who is where, as far as they know. */
    private static final class Nodes {
        private final long process;
        private final Map<Integer, String> own = new TreeMap<>();
        private final Map<Integer, String> known = new HashMap<>();

        Nodes(long process) {
            this.process = process;
        }
    }

    private record Event(long at, long order, Runnable what) {}

    private final SplittableRandom random;
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::order));
    private final Map<String, Member> members = new TreeMap<>();
    private final int n;
    private final boolean gossip;
    private final double loss;
    private final long deathsEnd;
    private final long faultsEnd;
    private long now;
    private long order;
    private int born;
    private Server server;

    private PlacementSwarm(long seed) {
        random = new SplittableRandom(seed);
        n = 1 + random.nextInt(8);
        gossip = random.nextBoolean();
        loss = random.nextDouble(0.5);
        deathsEnd = (20 + random.nextInt(100)) * SECOND;
        faultsEnd = deathsEnd + 30 * SECOND;
    }

    /** What went wrong with this seed; null for nothing. */
    public static String violation(long seed) {
        return new PlacementSwarm(seed).run();
    }

    private void at(long when, Runnable what) {
        events.add(new Event(when, order++, what));
    }

    /** Delivers a message never, once or twice, in any order. */
    private void deliver(Runnable message) {
        boolean faulty = now < faultsEnd;
        if (!faulty || random.nextDouble() >= loss) {
            at(now + random.nextLong(faulty ? 4 * SECOND : SECOND / 100), message);
        }
        if (faulty && random.nextDouble() < 0.3) {
            at(now + random.nextLong(9 * SECOND), message);
        }
    }

    private String run() {
        int first = 1 + random.nextInt(4);
        for (int k = 0; k < first; k++) {
            new Member();
        }
        server = new Server(0, random.nextBoolean() ? 0 : first, new BitSet());
        injectFault();
        while (!events.isEmpty() && events.peek().at < faultsEnd + 60 * SECOND) {
            Event next = events.remove();
            now = next.at;
            next.what.run();
        }
        return server.ended == null ? judge() : null;
    }

    private void injectFault() {
        at(now + random.nextLong(4 * SECOND), () -> {
            if (now < deathsEnd) {
                List<Member> here = List.copyOf(members.values());
                Member target = here.isEmpty() ? null : here.get(random.nextInt(here.size()));
                switch (random.nextInt(5)) {
                    case 0 -> new Member();
                    case 1, 2 -> {
                        if (target != null && server.begun) {
                            target.die();
                            at(now + random.nextLong(20 * SECOND), Member::new);
                        }
                    }
                    case 3 -> {
                        if (target != null) {
                            target.hosting.end(SESSION);
                        }
                    }
                    default -> {
                        if (server.begun) {
                            server.die();
                        }
                    }
                }
                injectFault();
            }
        });
        if (members.isEmpty()) {
            new Member();
        }
    }

    private String judge() {
        if (!server.begun) {
            return "the run has not begun";
        }
        Map<Member, Long> hosts = server.placement.hosts();
        Map<Integer, String> hosted = new TreeMap<>();
        for (Map.Entry<Member, Long> host : hosts.entrySet()) {
            Nodes nodes = host.getKey().hosting.nodes().get(SESSION);
            if (!members.containsValue(host.getKey()) || nodes == null || nodes.process != host.getValue()) {
                return host.getKey().name + " does not host what the server believes";
            }
            if (!server.name.equals(nodes.known.get(n))) {
                return host.getKey().name + " looks for the hub at " + nodes.known.get(n);
            }
            hosted.putAll(nodes.own);
        }
        if (hosted.size() < n && hosts.size() < members.size()) {
            return "only " + hosted + " of " + n + " slots are hosted, and somebody is free";
        }
        if (!server.known.entrySet().containsAll(hosted.entrySet())) {
            return "the hub looks for " + server.known + ", they are at " + hosted;
        }
        if (server.reachable.cardinality() != hosted.size() + 1) {
            return "the hub reaches only " + server.reachable;
        }
        for (Member member : hosts.keySet()) {
            Map<Integer, String> known = member.hosting.nodes().get(SESSION).known;
            if (gossip && !known.entrySet().containsAll(hosted.entrySet())) {
                return member.name + " looks for " + known + ", they are at " + hosted;
            }
        }
        return null;
    }

    private final class Member implements Hosting.Effects<Server, Nodes> {

        private final String name = "member-" + born++;
        private final Hosting<Server, Nodes> hosting = new Hosting<>(true, this);

        Member() {
            members.put(name, this);
            join();
        }

        private void join() {
            if (server != null) {
                server.updateMembers();
            }
        }

        void die() {
            members.remove(name);
            server.updateMembers();
        }

        /** Delivers the server's message if this member is alive. */
        void receive(Consumer<Hosting<Server, Nodes>> message) {
            deliver(() -> {
                if (members.containsKey(name)) {
                    message.accept(hosting);
                }
            });
        }

        void make(Server asking, Placement.Host host) {
            at(now + random.nextLong(5 * SECOND), () -> {
                Nodes nodes = new Nodes(host.process());
                host.slots().forEach(slot -> nodes.own.put(slot, name + "/" + host.process() + "/" + slot));
                hosting.onCreated(SESSION, host.process(), nodes);
            });
        }

        void begin(Server asking, Placement.Begin begin, Map<Integer, String> table) {
            hosting.begin(SESSION, begin.process(), begin.table(), asking, notified -> notified.known.putAll(table));
        }

        void recall(Server asking) {
            Nodes nodes = hosting.recall(SESSION, asking);
            if (nodes == null) {
                asking.receive(it -> it.held(this, -1, Map.of()));
            } else {
                asking.receive(it -> it.held(this, nodes.process, nodes.own));
            }
        }

        @Override
        public void hosted(Server deployment, long process, Nodes nodes) {
            deployment.receive(it -> it.hosted(this, process, nodes.own));
        }

        @Override
        public void declined(Server deployment, long process, String reason, Cause cause) {
            deployment.receive(it -> it.declined(this, process, reason, cause));
        }

        @Override
        public void begun(Server deployment, long table) {
            deployment.receive(it -> it.begun(this, table));
        }

        @Override
        public void released(Server deployment, long process) {
            deployment.receive(it -> it.released(this, process));
        }

        @Override
        public void full() {}

        @Override
        public void stop(Nodes nodes) {}

        @Override
        public void watch(long session, Server before, Server deployment) {
            if (deployment != null) {
                deployment.watchers.add(this);
            }
        }

        @Override
        public void hold(long session, Server deployment, Nodes nodes) {
            at(now + 600 * SECOND, () -> hosting.forget(session, deployment));
        }

        @Override
        public void changed() {}
    }

    private final class Server implements PlacementEffects<Member, String> {

        private final String name;
        private final int term;
        private final Placement<Member, String> placement;
        private final Map<Integer, String> known = new TreeMap<>();
        private final List<Member> watchers = new ArrayList<>();
        private BitSet reachable = new BitSet();
        private boolean begun;
        private boolean dead;
        private String ended;

        /** @param lost the slots that the previous server had given up, as far as that was stored */
        Server(int term, int membersMin, BitSet lost) {
            this.term = term;
            name = "hub-" + term;
            placement = new Placement<>(
                    new PlacementTerms(
                            n, gossip, true, membersMin, term, term > 0, membersMin, lost, Duration.ofSeconds(30), 0),
                    Comparator.comparing(member -> member.name),
                    member -> member.name,
                    this,
                    now);
            tick();
            updateMembers();
        }

        private void tick() {
            at(now + SECOND, () -> {
                if (!dead && ended == null) {
                    placement
                            .hosts()
                            .forEach((member, process) ->
                                    member.receive(hosting -> hosting.acceptsStatus(SESSION, process, this)));
                    placement.tick(now);
                    tick();
                }
            });
        }

        /** Delivers the cluster's membership after a random delay. */
        void updateMembers() {
            at(now + random.nextLong(3 * SECOND), () -> {
                if (!dead && ended == null) {
                    Set<Member> all = Set.copyOf(members.values());
                    placement.members("worker", all, all);
                }
            });
        }

        /** Its successor asks for what members hold. */
        void die() {
            dead = true;
            List.copyOf(watchers)
                    .forEach(member -> at(now + random.nextLong(3 * SECOND), () -> {
                        if (members.containsKey(member.name)) {
                            member.hosting.lost(SESSION, this);
                        }
                    }));
            server = new Server(term + 1, 0, lost());
        }

        private BitSet lost() {
            BitSet lost = new BitSet();
            lost.set(0, begun ? n : 0);
            placement.tasks().forEach(task -> task.slots().forEach(lost::clear));
            lost.flip((int) (now % n)); // hosted again, but not counted yet; or the other way round
            return lost;
        }

        void receive(Consumer<Placement<Member, String>> message) {
            deliver(() -> {
                if (!dead && ended == null) {
                    message.accept(placement);
                }
            });
        }

        @Override
        public void ask(Member member, Placement.Request request) {
            if (request instanceof Placement.Host host) {
                member.receive(it -> it.host(SESSION, host.process(), true, this, () -> member.make(this, host)));
            } else if (request instanceof Placement.Begin begin) {
                Map<Integer, String> table = new LinkedHashMap<>(gossip ? placement.nodes() : Map.of());
                table.put(n, name);
                member.receive(it -> member.begin(this, begin, table));
            } else {
                member.receive(it -> member.recall(this));
            }
        }

        @Override
        public void release(Member member) {
            member.receive(it -> it.end(SESSION));
        }

        @Override
        public void connect(Map<Integer, String> nodes) {
            known.putAll(nodes);
        }

        @Override
        public void begin() {
            begun = true;
            reachable.set(0, n + 1);
        }

        @Override
        public void reachable(BitSet slots) {
            reachable = slots;
        }

        @Override
        public void notice(String text) {}

        @Override
        public void end(int exitCode, String reason, Cause cause) {
            ended = reason;
        }
    }

    /** How often each reason ended a run, for who wonders what the seeds see. */
    static Map<String, Integer> ends(long seeds) {
        Map<String, Integer> ends = new TreeMap<>();
        for (long seed = 1; seed <= seeds; seed++) {
            PlacementSwarm swarm = new PlacementSwarm(seed);
            swarm.run();
            String end = swarm.server.ended == null ? "runs" : swarm.server.ended.replaceAll("[0-9\\[\\], ]+", " ");
            ends.merge(end, 1, Integer::sum);
        }
        return ends;
    }
}
