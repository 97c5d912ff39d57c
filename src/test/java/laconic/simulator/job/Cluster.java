package laconic.simulator.job;

import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import laconic.job.Ending;
import laconic.node.Message;
import laconic.simulator.job.SimulatedNetwork.Connection;

/**
 * A leader's endpoint and members, in place of Akka's membership and of the placement. It relays the nodes' messages, and removes a member
 * whose link has ended. A machine always gets the same worker.
 *
 * <p>A worker outlives its server only if the next server recalls it: its member must be in that server's cluster before the hub starts. Any
 * other member gets a new worker. The hub learns of a silent member only by its removal.
 */
final class Cluster {

    private static final long TICK = Clock.SECOND / 2;
    private static final long UNREACHABLE = 10 * Clock.SECOND;
    private static final long REMOVAL = 3 * Clock.SECOND;

    /** One incarnation of a member. */
    private static final class Seat {
        final Member member;
        final int incarnation;

        /** Null until the run is placed here. */
        Member.Worker worker;

        boolean isRemoved;

        /** A removed member's frames pass again until it learns of the removal. */
        long unawareNanos;

        /** Those that the dealer has sent since the removal. */
        int hands;

        Seat(Member member) {
            this.member = member;
            incarnation = member.incarnation;
        }
    }

    private final World world;
    private final Command leader;
    private final Mailbox mailbox;
    private final Map<Command, Connection> links = new LinkedHashMap<>();
    private final Seat[] seats;
    private boolean isStarted;

    /** Null before the run's start, and after its hub has stopped. */
    private NodeHost hub;

    private long session;
    private BitSet told;
    private Consumer<BitSet> onReachable;

    Cluster(World world, Command leader, Mailbox process) {
        this.world = world;
        this.leader = leader;
        mailbox = process.child();
        seats = new Seat[world.scripts.n];
        mailbox.every(TICK, this::tick);
    }

    boolean isOpen() {
        return mailbox.isOpen();
    }

    void admit(Connection link) {
        links.put(link.dialler, link);
    }

    /** The commands whose links are open. */
    List<Command> endpoints() {
        return links.values().stream()
                .filter(Connection::isOpen)
                .map(each -> each.dialler)
                .toList();
    }

    /** From now on members can join. */
    void start() {
        isStarted = true;
    }

    boolean hasSeatOf(Member member) {
        Seat seat = seats[member.command.computer.worker];
        return isOpen()
                && seat != null
                && seat.member == member
                && isReachable(seat)
                && linkOf(seat).isOpen();
    }

    private Connection linkOf(Seat seat) {
        return links.get(seat.member.command);
    }

    private boolean isReachable(Seat seat) {
        return seat != null && !seat.isRemoved && linkOf(seat).silence() <= UNREACHABLE;
    }

    List<Command> members() {
        return Stream.of(seats)
                .filter(this::isReachable)
                .map(each -> each.member.command)
                .toList();
    }

    /** The placement begins a run only when each reachable member has answered. */
    boolean doAllAnswer() {
        return Stream.of(seats).filter(this::isReachable).map(this::linkOf).allMatch(Connection::carries);
    }

    /**
     * Places the workers, and starts the hub.
     *
     * @param former the processes that the last server's cluster had
     */
    void begin(NodeHost node, long ofSession, boolean resumes, List<Long> former, Consumer<BitSet> listener) {
        world.project.onPlacement(leader);
        hub = node;
        session = ofSession;
        onReachable = listener;
        place(resumes, former);
        hub.on(own -> own.onStart(hub));
        tellReachable();
    }

    void stopHub() {
        Optional.ofNullable(hub).ifPresent(each -> each.mailbox.close());
        hub = null;
    }

    private void tick() {
        if (!isStarted) {
            return;
        }
        if (hub != null) {
            place(true, List.of());
        }
        for (int worker = 0; worker < seats.length; worker++) {
            seats[worker] = seats[worker] != null && stays(seats[worker]) ? seats[worker] : null;
        }
        for (Connection link : links.values()) {
            Member member = link.dialler.member;
            int worker = link.dialler.computer.worker;
            if (member != null
                    && !member.hasLeft()
                    && link.carries()
                    && (seats[worker] == null || seats[worker].isRemoved && seats[worker].member != member)) {
                seats[worker] = new Seat(member);
                member.onJoined();
            }
        }
        if (hub != null) {
            tellReachable();
        }
    }

    private boolean stays(Seat seat) {
        Connection link = linkOf(seat);
        if (!seat.isRemoved && link.sinceEnd() > REMOVAL) {
            seat.isRemoved = true;
            seat.unawareNanos = world.seconds(0, 15);
            world.story.tell("cluster", Episode.REMOVAL, "of " + seat.member.command);
        }
        if (!link.carries()) {
            return true;
        }
        if (seat.isRemoved && seat.incarnation == seat.member.incarnation && (seat.unawareNanos -= TICK) < 0) {
            seat.member.restart();
        }
        return !seat.member.hasLeft() && seat.incarnation == seat.member.incarnation;
    }

    private void place(boolean returning, List<Long> recalled) {
        for (Seat seat : seats) {
            if (isReachable(seat)
                    && seat.worker == null
                    && linkOf(seat).carries()
                    && !seat.member.hasLeft()
                    && !seat.member.isRefused()) {
                if (!recalled.contains(seat.member.command.process) || !seat.member.recall(session)) {
                    seat.member.host(session, returning, hub.nanos());
                    world.progress.onNewWorker(seat.member.command);
                }
                seat.worker = seat.member.worker;
            }
        }
    }

    private void tellReachable() {
        BitSet reachable = new BitSet();
        reachable.set(seats.length);
        IntStream.range(0, seats.length)
                .filter(worker -> seats[worker] != null && !seats[worker].isRemoved && seats[worker].worker != null)
                .forEach(reachable::set);
        if (!reachable.equals(told)) {
            told = reachable;
            NodeHost node = hub;
            node.on(own -> own.onPeers(reachable, node));
            onReachable.accept(reachable);
        }
    }

    /** A worker's message has come to this machine. */
    void relay(Member.Worker from, int to, Message message) {
        int sender = from.loop.worker;
        if (!isOpen() || seats[sender] == null || seats[sender].worker != from) {
            return;
        }
        if (to < seats.length) {
            send(sender, to, message);
        } else if (hub != null) {
            world.project.onTraining(seats[sender].member.command, leader);
            hub.deliver(sender, message);
        }
    }

    void send(int from, int to, Message message) {
        Seat seat = seats[to];
        if (seat != null && seat.worker != null) {
            Member.Worker worker = seat.worker;
            boolean isKnownAsRemoved = seat.isRemoved && hub != null && hub.mailbox.isRunning();
            linkOf(seat).send(seat.member.command, () -> {
                long dealt = worker.loop.dealt;
                worker.deliver(from, message);
                if (isKnownAsRemoved && worker.loop.dealt > dealt) {
                    world.account.onDealtAfterRemoval(++seat.hands);
                }
            });
        }
    }

    void dismissAll(Ending why) {
        links.forEach((command, link) ->
                link.send(command, () -> Optional.ofNullable(command.member).ifPresent(each -> each.onDismissed(why))));
    }

    void close() {
        stopHub();
        mailbox.close();
        links.values().forEach(Connection::close);
    }
}
