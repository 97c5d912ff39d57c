package laconic.job;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import laconic.job.election.Election;
import laconic.job.election.ElectionMessage;
import laconic.job.election.Promise;
import laconic.job.election.Standing;

/**
 * Runs this machine's {@link Election}, whose transitions {@link Role} lists. It stores the election's promises without waiting for the disk, and
 * holds back the messages that rely on them. So a leader with a slow disk still sends its heartbeats.
 */
public final class Voting implements StateMachine<Voting.Event> {

    public sealed interface Event {}

    public record Received(String from, ElectionMessage message) implements Event {}

    /** Somebody has reached this machine at an address of the invitation. */
    public record PlaceFound(int place) implements Event {}

    /** Another machine answers at that address. */
    public record PlaceLost() implements Event {}

    public record Disconnected(int place) implements Event {}

    /** This machine can no longer take part. */
    public record Excluded(Ending why) implements Event {}

    /** @param isCommitted completes with true when no later leader can miss the content, or with false if the lead is lost */
    record Commit(long term, byte[] content, boolean isMovable, CompletableFuture<Boolean> isCommitted)
            implements Event {}

    /** The leader of a term ends all commands, also those without a member in the cluster. */
    record DismissAll(long term, Ending why) implements Event {}

    record ShareProgress(long term, String line) implements Event {}

    /** An unfit machine votes, but does not lead. */
    record SetFit(boolean isFit) implements Event {}

    record Leave() implements Event {}

    /** An injected crash: the machine forgets all that is not on its disk. */
    record Crash() implements Event {}

    private static final Duration TICK = Duration.ofMillis(100);

    private record Proposal(long term, long number, CompletableFuture<Boolean> isCommitted) {}

    /** A message that may leave when this many promises are stored. */
    private record Held(long promises, Runnable send) {}

    private final Host<Event> host;
    private final Steps steps;
    private final Job job;
    private final VotingPort port;
    private final Consumer<Machine.Event> machine;
    private final Effects effects = new Effects();
    private final Queue<ElectionMessage> toSelf = new ArrayDeque<>();
    private final Queue<Held> held = new ArrayDeque<>();
    private final List<Proposal> proposals = new ArrayList<>();

    private Election election;
    private Standing standing;
    private Promise newest;
    private Promise stored;
    private long promisesMade;
    private long promisesStored;

    Voting(Host<Event> host, Job job, VotingPort port, Consumer<Machine.Event> machine) {
        this.host = host;
        this.job = job;
        this.port = port;
        this.machine = machine;
        steps = new Steps(host);
        stored = port.stored();
        newest = stored;
    }

    /** A fixed leader is elected before its connections open. So its term is always the first. */
    @Override
    public void start() {
        begin(port.knownPlace());
        tick();
        port.connect(host::tell);
        steps.every(TICK, this::tick);
    }

    private void begin(OptionalInt place) {
        election = new Election(job.machine(), job.trains(), job.rules(), newest, effects, host.now());
        place.ifPresent(found -> election.onPlace(found, host.now()));
    }

    private void tick() {
        election.tick(host.now());
        settle();
    }

    @Override
    public void on(Event event) {
        long now = host.now();
        switch (event) {
            case Received received -> onReceived(received);
            case PlaceFound found -> election.onPlace(found.place(), now);
            case PlaceLost _ -> election.onPlaceLost(now);
            case Disconnected closed -> election.onDisconnected(closed.place(), now);
            case Excluded excluded -> machine.accept(new Machine.Excluded(excluded.why()));
            case Commit commit -> propose(commit);
            case DismissAll all -> {
                Ending why = all.why();
                port.broadcast(new ElectionMessage.Dismissal(all.term(), why.exitCode(), why.reason(), why.cause()));
            }
            case ShareProgress progress ->
                port.broadcast(new ElectionMessage.Progress(progress.term(), progress.line()));
            case SetFit fit -> election.setFit(fit.isFit(), now);
            case Leave _ -> election.leave(now);
            case Crash _ -> {
                port.disconnect();
                begin(
                        standing.self().hasPlace()
                                ? OptionalInt.of(standing.self().place())
                                : OptionalInt.empty());
            }
        }
        settle();
    }

    private void onReceived(Received received) {
        switch (received.message()) {
            case ElectionMessage.Dismissal end -> {
                if (end.term() == standing.term()) {
                    machine.accept(new Machine.Dismissed(new Ending(end.exitCode(), end.cause(), end.reason())));
                }
            }
            case ElectionMessage.Progress progress -> {
                if (progress.term() == standing.term() || progress.line().isEmpty()) {
                    machine.accept(new Machine.Progress(progress.line()));
                }
            }
            case ElectionMessage.PreVoteRequest _,
                    ElectionMessage.VoteRequest _,
                    ElectionMessage.Heartbeat _,
                    ElectionMessage.Resignation _,
                    ElectionMessage.Answer _ -> {}
        }
        election.onMessage(received.from(), received.message(), host.now());
    }

    private void propose(Commit commit) {
        if (standing.leadsIn(commit.term())) {
            long number = election.propose(commit.content(), commit.isMovable(), host.now());
            proposals.add(new Proposal(commit.term(), number, commit.isCommitted()));
        } else {
            commit.isCommitted().complete(false);
        }
    }

    /** The machine learns of a commit before its term does. So the machine knows how the run has ended when the term ends. */
    private void settle() {
        while (!toSelf.isEmpty()) {
            election.onMessage(job.machine(), toSelf.remove(), host.now());
        }
        Standing next = election.standing(host.now());
        if (!next.equals(standing)) {
            standing = next;
            machine.accept(new Machine.Observed(next));
        }
        for (Proposal each : proposals) {
            if (!standing.leadsIn(each.term) || standing.committed() >= each.number) {
                each.isCommitted.complete(standing.leadsIn(each.term));
            }
        }
        proposals.removeIf(each -> each.isCommitted.isDone());
    }

    /** One write is under way at a time. It has the newest promise, which replaces all earlier ones. */
    private void write() {
        Promise promise = newest;
        long number = promisesMade;
        CompletableFuture<Void> written =
                steps.call("store its votes", job.waits().server(), port.store(promise));
        Runnable cancelWarning = host.after(job.timeouts().disk(), () -> machine.accept(new Machine.VotesBlocked()));
        steps.supervise(written.thenRun(() -> {
            cancelWarning.run();
            onStored(promise, number);
        }));
    }

    private void onStored(Promise promise, long number) {
        stored = promise;
        promisesStored = number;
        while (!held.isEmpty() && held.peek().promises <= number) {
            held.remove().send.run();
        }
        if (promisesMade > number) {
            write();
        }
        settle();
    }

    private final class Effects implements Election.Effects {
        @Override
        public void broadcast(ElectionMessage.Request request) {
            release(request, () -> {
                port.broadcast(request);
                toSelf.add(request);
            });
        }

        @Override
        public void send(String to, ElectionMessage message) {
            release(message, to.equals(job.machine()) ? () -> toSelf.add(message) : () -> port.send(to, message));
        }

        /** An answer vouches for the newest promise. A request vouches only for its term. */
        private void release(ElectionMessage message, Runnable send) {
            boolean waits = message instanceof ElectionMessage.Answer || newest.term() > stored.term();
            if (waits && promisesStored < promisesMade) {
                held.add(new Held(promisesMade, send));
            } else {
                send.run();
            }
        }

        @Override
        public void store(Promise promise) {
            newest = promise;
            if (!job.hasFixedLeader() && promisesMade++ == promisesStored) {
                write();
            }
        }
    }
}
