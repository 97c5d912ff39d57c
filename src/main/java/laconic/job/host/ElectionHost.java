package laconic.job.host;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import laconic.actor.protocol.Control;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.Records;
import laconic.job.election.Election;
import laconic.job.election.ElectionMessage;
import laconic.job.election.Participant;
import laconic.job.election.Promise;
import laconic.job.election.Rules;
import laconic.job.election.Standing;
import laconic.network.ClusterException;
import laconic.network.auth.SharedInvitation;
import laconic.network.auth.Token;
import laconic.network.election.ElectionLinks;
import laconic.network.election.ElectionNetwork;
import laconic.network.routing.ServerEndpoint;
import laconic.network.socket.Threads;

/** Runs this machine's {@link Election} with real time, connections and a disk. Any thread may call it. */
public final class ElectionHost implements AutoCloseable {

    /** This machine does not lead in the term in which it wanted to commit. */
    public static final class LeadLost extends IOException {
        LeadLost() {
            super("this machine no longer leads");
        }
    }

    /** A machine, with what it has stored. {@code disk} returns when a promise is stored. */
    public record Machine(String id, boolean trains, Rules rules, Promise stored, Consumer<Promise> disk) {}

    private static final long TICK_MILLIS = 100;

    private final Machine machine;
    private final ElectionNetwork network;
    private final ElectionLinks links;
    private final Threads threads = new Threads("election");
    private final Wiring wiring = new Wiring();
    private final Queue<ElectionMessage> toSelf = new ArrayDeque<>();
    private final Map<String, Participant> heard = new ConcurrentHashMap<>();
    private final CompletableFuture<Control.Dismiss> dismissal = new CompletableFuture<>();
    private Election election;
    private volatile Standing standing;

    /** The parameters are those of {@link ElectionNetwork}. */
    public ElectionHost(
            Token token,
            Optional<SharedInvitation> invitation,
            Integer listen,
            Machine machine,
            Consumer<String> notices)
            throws ClusterException {
        this.machine = machine;
        network = new ElectionNetwork(token, invitation, listen, machine.id, wiring, notices);
        links = network.links();
        on(now -> election = new Election(machine.id, machine.trains, machine.rules, machine.stored, wiring, now));
        network.start();
        threads.start(() -> {
            while (true) {
                on(now -> election.tick(now));
                Thread.sleep(TICK_MILLIS);
            }
        });
    }

    public ElectionNetwork network() {
        return network;
    }

    private synchronized void on(LongConsumer event) {
        event.accept(System.nanoTime());
        while (!toSelf.isEmpty()) {
            election.onMessage(machine.id, toSelf.remove(), System.nanoTime());
        }
        standing = election.standing(System.nanoTime());
        notifyAll();
    }

    public Standing standing() {
        return standing;
    }

    /** Completes if the leader ends all commands, or if this machine is refused. */
    public CompletableFuture<Control.Dismiss> dismissal() {
        return dismissal;
    }

    /** Returns when no later leader can miss this content. A leader without a majority soon loses the lead, which ends the wait. */
    public synchronized void commit(long term, byte[] content, boolean isMovable) throws LeadLost {
        if (!standing.leadsIn(term)) {
            throw new LeadLost();
        }
        long number = election.propose(content, isMovable, System.nanoTime());
        on(now -> election.tick(now));
        try {
            while (standing.leadsIn(term) && standing.committed() < number) {
                wait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LeadLost();
        }
        if (!standing.leadsIn(term)) {
            throw new LeadLost();
        }
    }

    /** For the leader of a term: ends the other machines' commands, also those without a member in the cluster. */
    public void dismissAll(long term, Control.Dismiss why) {
        links.broadcast(bytes(new ElectionMessage.Dismissal(term, why.exitCode(), why.reason(), why.cause())));
        dismissal.complete(why);
    }

    /** As {@link Election#leave}. */
    public void leave() {
        on(now -> election.leave(now));
    }

    /** An injected crash: the machine forgets all that is not on its disk. */
    public void crash() {
        links.disconnect();
        on(now -> {
            Promise stored = new Promise(standing.term(), standing.entry());
            election = new Election(machine.id, machine.trains, machine.rules, stored, wiring, now);
            if (standing.self().mayLead()) {
                election.onPlace(standing.self().place(), now);
            }
        });
    }

    /** The number of live machines that train, with this one. */
    public int trainingMachines() {
        return othersThatTrain().size() + (standing.self().trains() ? 1 : 0);
    }

    /** Whether every live machine that trains has reached the server endpoint. */
    public boolean haveAllReached(ServerEndpoint server) {
        return (!standing.self().trains() || server.ofOwnWorkers().isPresent())
                && network.haveReached(server, othersThatTrain());
    }

    /** The other machines that are alive and train, or have not said yet whether they do. */
    private Set<String> othersThatTrain() {
        Set<String> live = new HashSet<>(network.liveMachines());
        heard.values().stream()
                .filter(each -> !each.trains() || each.isLeaving())
                .map(Participant::id)
                .forEach(live::remove);
        return live;
    }

    @Override
    public void close() {
        threads.end("this machine has ended");
        network.close();
    }

    private static byte[] bytes(ElectionMessage message) {
        return Records.encode(ElectionMessage.class, message);
    }

    private final class Wiring implements Election.Effects, ElectionLinks.Receiver {

        @Override
        public void broadcast(ElectionMessage.Request request) {
            links.broadcast(bytes(request));
            toSelf.add(request);
        }

        @Override
        public void send(String to, ElectionMessage message) {
            if (to.equals(machine.id)) {
                toSelf.add(message);
            } else if (message instanceof ElectionMessage.Request) {
                links.sendRequest(to, bytes(message));
            } else {
                links.sendAnswer(to, bytes(message));
            }
        }

        /** An interrupt would close the file, and the callers' threads are interrupted when their connections end. */
        @Override
        public void store(Promise promise) {
            CompletableFuture.runAsync(() -> machine.disk.accept(promise), task -> Threads.daemon("laconic-vote", task))
                    .whenComplete((stored, e) -> {
                        if (e != null) {
                            dismissal.complete(new Control.Dismiss(
                                    ClusterException.NOT_FINISHED,
                                    "this machine cannot store its votes: " + e.getMessage()));
                        }
                    })
                    .join();
        }

        @Override
        public void onRequest(String from, byte[] bytes) throws DecodeException {
            if (Records.decode(ElectionMessage.class, bytes) instanceof ElectionMessage.Request request) {
                if (request instanceof ElectionMessage.Dismissal end && end.term() == standing.term()) {
                    dismissal.complete(new Control.Dismiss(end.exitCode(), end.reason(), end.cause()));
                }
                on(now -> election.onMessage(from, request, now));
            }
        }

        /** A machine with only the token may answer in its own name, and never ask. */
        @Override
        public void onAnswer(String from, byte[] bytes) throws DecodeException {
            if (Records.decode(ElectionMessage.class, bytes) instanceof ElectionMessage.Answer answer
                    && answer.from().id().equals(from)) {
                heard.put(from, answer.from());
                on(now -> election.onMessage(from, answer, now));
            }
        }

        @Override
        public void onPlaceLost() {
            on(now -> election.onPlaceLost(now));
        }

        @Override
        public void onFailure(String sentence) {
            dismissal.complete(new Control.Dismiss(ClusterException.NOT_FINISHED, sentence));
        }

        @Override
        public void onPlace(int place) {
            on(now -> election.onPlace(place, now));
        }

        @Override
        public void onDisconnected(int place) {
            on(now -> election.onDisconnected(place, now));
        }

        @Override
        public void onRefused(String sentence) {
            dismissal.complete(new Control.Dismiss(ClusterException.BAD_INPUT, sentence));
        }
    }
}
