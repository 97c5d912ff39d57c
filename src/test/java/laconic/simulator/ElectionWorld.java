package laconic.simulator;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.BiPredicate;
import laconic.job.election.Election;
import laconic.job.election.ElectionMessage;
import laconic.job.election.Promise;
import laconic.job.election.ReplicatedEntry;
import laconic.job.election.Role;
import laconic.job.election.Rules;
import laconic.job.election.Standing;

/**
 * Drives the real {@link Election} of two to seven machines through crashes, lost disks, pauses, departures and one-way cuts. Each leader
 * closes rounds: it commits a round's result, and then announces it. All faults follow from the seed.
 */
final class ElectionWorld {

    private static final long SECOND = 1_000_000_000L;
    private static final long TICK = SECOND / 4;
    private static final long FAULTS_END = 120 * SECOND;
    private static final long RECOVERY = 60 * SECOND;

    private record Event(long at, long order, Runnable action) {}

    private final SplittableRandom random;
    private final Rules rules;
    private final List<Host> hosts = new ArrayList<>();
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::order));
    private final long[][] cutUntil;
    /** The announced result of each round. */
    private final List<Long> results = new ArrayList<>(List.of(0L));

    private final Map<Long, Election> leaders = new HashMap<>();
    private final boolean hasStaleAddresses;
    private long resignationsOfPlace;
    private double loss;
    private double crashAfterVote;
    private long slowest;
    private long now;
    private long counter;
    private String violation;

    ElectionWorld(long seed) {
        this(seed, false);
    }

    /** @param hasStaleAddresses whether a machine that starts may be reached at the address of one that is off */
    ElectionWorld(long seed, boolean hasStaleAddresses) {
        this.hasStaleAddresses = hasStaleAddresses;
        random = new SplittableRandom(seed);
        int machines = random.nextInt(2, 8);
        int places = random.nextInt(8) == 0 ? 1 : random.nextInt(2, Math.min(machines, 4) + 1);
        int trainers = machines - random.nextInt(2);
        rules = new Rules(places, trainers, trainers, 6 * SECOND, 10 * SECOND);
        cutUntil = new long[machines][machines];
        loss = random.nextBoolean() ? 0 : random.nextDouble(0.2);
        crashAfterVote = random.nextBoolean() ? 0 : 0.3;
        slowest = random.nextBoolean() ? SECOND / 10 : 8 * SECOND;
        for (int k = 0; k < machines; k++) {
            hosts.add(new Host(k, k >= machines - trainers));
        }
    }

    /** The first broken promise; null for none. */
    String violation() {
        hosts.forEach(host -> after(random.nextLong(3 * SECOND), host::start));
        for (int faults = random.nextInt(4, 30); faults > 0; faults--) {
            after(random.nextLong(FAULTS_END), this::fault);
        }
        runFor(FAULTS_END);
        loss = 0;
        crashAfterVote = 0;
        slowest = SECOND / 10;
        runFor(30 * SECOND); // No fault lasts longer.
        expectProgress("all machines meet");
        loseLeadersForGood();
        return violation;
    }

    long terms() {
        return leaders.size();
    }

    /** How often a leader has lost its address. */
    long resignationsOfPlace() {
        return resignationsOfPlace;
    }

    /** While three machines and a standby remain, the run must outlive its leader: dead, or only deaf. */
    private void loseLeadersForGood() {
        for (int lost = 0; hosts.size() - lost >= 3 && rules.places() - lost >= 2 && violation == null; lost++) {
            runFor(15 * SECOND); // The voters follow the machines.
            Host leader = leader().orElse(null);
            if (leader == null) {
                fail("a run without faults has lost its leader");
                return;
            }
            if (random.nextBoolean()) {
                leader.crash();
            } else {
                hosts.forEach(other -> cutUntil[other.number][leader.number] = Long.MAX_VALUE);
            }
            runFor(SECOND);
            expectProgress("a majority has outlived " + (lost + 1) + " leaders");
        }
    }

    private void expectProgress(String although) {
        int goal = results.size() + 3;
        for (long until = now + RECOVERY; now < until && results.size() < goal; ) {
            runFor(SECOND);
        }
        if (results.size() < goal) {
            fail("the run stands still, although " + although);
        }
    }

    private Optional<Host> leader() {
        return hosts.stream()
                .filter(each -> each.election != null && each.standing().role() == Role.LEADER)
                .findFirst();
    }

    private void fault() {
        Host any = hosts.get(random.nextInt(hosts.size()));
        Host host = random.nextBoolean() ? leader().orElse(any) : any;
        long length = random.nextLong(25 * SECOND);
        switch (random.nextInt(8)) {
            case 0 -> host.restartAfter(length);
            case 1 -> host.loseDisk(length);
            case 2 -> host.pausedUntil = now + length;
            case 3 -> host.leave(length);
            case 4 -> cut((from, to) -> random.nextInt(3) == 0, length);
            case 5 ->
                cut(random.nextBoolean() ? (from, to) -> from == host.number : (from, to) -> to == host.number, length);
            case 6 -> { // Standbys that cannot hear each other ask for votes in the same term.
                cut((from, to) -> from < rules.places() && to < rules.places(), 25 * SECOND);
                host.restartAfter(random.nextLong(4 * SECOND));
            }
            default -> {
                int side = random.nextInt(1 << hosts.size());
                cut((from, to) -> (side >> from & 1) != (side >> to & 1), length);
            }
        }
    }

    private void cut(BiPredicate<Integer, Integer> which, long length) {
        for (int from = 0; from < hosts.size(); from++) {
            for (int to = 0; to < hosts.size(); to++) {
                if (which.test(from, to)) {
                    cutUntil[from][to] = now + length;
                }
            }
        }
    }

    private void after(long delay, Runnable action) {
        events.add(new Event(now + delay, counter++, action));
    }

    private void runFor(long nanos) {
        long until = now + nanos;
        while (violation == null && !events.isEmpty() && events.peek().at <= until) {
            now = events.peek().at;
            events.remove().action.run();
        }
        now = until;
    }

    private void fail(String what) {
        violation = violation == null ? what + ", at " + now / SECOND + " s" : violation;
    }

    private void announce(byte[] content) {
        int round = round(content);
        long result = round == 0 ? 0 : ByteBuffer.wrap(content).getLong(Integer.BYTES);
        if (round == results.size()) {
            results.add(result);
        } else if (round > results.size() || results.get(round) != result) {
            fail("round " + round + " has two results");
        }
    }

    private static int round(byte[] content) {
        return content.length == 0 ? 0 : ByteBuffer.wrap(content).getInt();
    }

    private final class Host implements Election.Effects {

        private final int number;
        private final boolean trains;
        private final long clockOffset = random.nextLong();
        private String id;
        private Promise disk = Promise.NONE;
        /** Null while the machine is off. */
        private Election election;

        private long pausedUntil;
        private long ledTerm;
        private byte[] proposed;
        private long awaited;

        Host(int number, boolean trains) {
            this.number = number;
            this.trains = trains;
            id = "m" + number;
        }

        private long clock() {
            return now + clockOffset;
        }

        Standing standing() {
            return election.standing(clock());
        }

        void start() {
            election = new Election(id, trains, rules, disk, this, clock());
            ledTerm = 0;
            if (number < rules.places()) {
                election.onPlace(firstPlace(), clock());
            }
            tick();
        }

        private int firstPlace() {
            if (!hasStaleAddresses || now >= FAULTS_END) {
                return number;
            }
            Host owner = hosts.get(random.nextInt(rules.places()));
            if (owner.election != null) {
                return number;
            }
            inProcess(random.nextLong(25 * SECOND), () -> loseStalePlace(owner.number));
            return owner.number;
        }

        private void loseStalePlace(int stale) {
            resignationsOfPlace += standing().role() == Role.LEADER ? 1 : 0;
            election.onPlaceLost(clock());
            hosts.forEach(other -> other.inProcess(0, () -> other.election.onDisconnected(stale, other.clock())));
            inProcess(random.nextLong(2 * SECOND), () -> election.onPlace(number, clock()));
        }

        private void tick() {
            election.tick(clock());
            if (standing().leadsIn(ledTerm) && awaited == 0 && random.nextInt(4) == 0) {
                proposed = ByteBuffer.allocate(12)
                        .putInt(round(proposed) + 1)
                        .putLong(counter++)
                        .array();
                awaited = election.propose(proposed, true, clock());
            }
            inProcess(TICK, this::tick);
        }

        /** Runs an event of the present process, unless that process has died. */
        private void inProcess(long delay, Runnable event) {
            Election process = election;
            after(delay, () -> {
                if (process != null && process == election && now < pausedUntil) {
                    inProcess(pausedUntil - now, event);
                } else if (process != null && process == election) {
                    event.run();
                    followRole();
                }
            });
        }

        /** As the real server: it begins with the adopted state, and acts on a later one when that is committed. */
        private void followRole() {
            Standing standing = election == null ? null : standing();
            if (standing == null || standing.role() != Role.LEADER) {
                return;
            }
            if (!standing.self().mayLead()) {
                fail("a machine leads without an address");
            }
            if (standing.term() != ledTerm) {
                ledTerm = standing.term();
                if (leaders.put(ledTerm, election) != null) {
                    fail("term " + ledTerm + " has two leaders");
                }
                proposed = standing.entry().content();
                awaited = 0;
                announce(proposed);
            } else if (awaited > 0 && standing.committed() >= awaited) {
                awaited = 0;
                announce(proposed);
            }
        }

        void crash() {
            election = null;
            if (random.nextBoolean()) { // Without power, a machine closes no connections.
                hosts.forEach(other -> other.inProcess(0, () -> other.election.onDisconnected(number, other.clock())));
            }
        }

        void restartAfter(long delay) {
            if (election != null) {
                crash();
                after(delay, this::start);
            }
        }

        /** No protocol outlives the only copy. So the disk goes only if another one has its entry, or a newer one. */
        void loseDisk(long delay) {
            boolean hasCopy = hosts.stream()
                    .anyMatch(other -> other != this
                            && ReplicatedEntry.OLDEST_FIRST.compare(other.disk.entry(), disk.entry()) >= 0);
            if (election != null && hasCopy) {
                restartAfter(delay);
                disk = Promise.NONE;
                id = "m" + number + "-" + counter++;
            }
        }

        void leave(long delay) {
            if (election != null) {
                election.leave(clock());
                after(random.nextLong(4 * SECOND), () -> restartAfter(delay));
            }
        }

        @Override
        public void broadcast(ElectionMessage.Request request) {
            hosts.forEach(other -> deliver(other, request));
        }

        @Override
        public void send(String machine, ElectionMessage message) {
            hosts.stream().filter(other -> other.id.equals(machine)).forEach(other -> deliver(other, message));
        }

        private void deliver(Host to, ElectionMessage message) {
            String from = id;
            Runnable arrival = () -> to.election.onMessage(from, message, to.clock());
            if (to == this) {
                inProcess(0, arrival);
            } else if (now >= cutUntil[number][to.number] && random.nextDouble() >= loss) {
                for (int copies = random.nextDouble() < loss ? 2 : 1; copies > 0; copies--) {
                    after(
                            random.nextLong(random.nextInt(4) == 0 ? slowest : SECOND / 20),
                            () -> to.inProcess(0, arrival));
                }
            }
            if (message instanceof ElectionMessage.Vote && random.nextDouble() < crashAfterVote) {
                inProcess(0, () -> restartAfter(random.nextLong(SECOND / 10)));
            }
        }

        @Override
        public void store(Promise promise) {
            disk = promise;
        }
    }
}
