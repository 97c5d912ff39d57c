package laconic.simulator.job;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import laconic.compress.coding.Chunks;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.SavedState;
import laconic.job.Ending;
import laconic.job.Failure;
import laconic.job.RunCopy;
import laconic.job.ServerPort;
import laconic.job.Term;
import laconic.node.Durable;
import laconic.node.Message;
import laconic.node.Report;
import laconic.node.event.RunEvent;
import laconic.process.ExitCodes;
import laconic.process.Timeouts;
import laconic.script.hub.LoopHub;
import laconic.script.message.KeptAtStop;
import laconic.store.RunRecord;

/** A leader's run directory and server, for one term. It runs the real hub, and has each of the hub's states committed. */
final class Server implements ServerPort {

    private static final long TICK = Clock.SECOND;

    /** As the notice of a scheduler. */
    private static final long FOR_CHECKPOINT = 20 * Clock.SECOND;

    final Cluster cluster;

    boolean isEnding;
    final Command command;
    final Consumer<Term.Event> term;
    final long opened;

    /** The newest round of which a worker has reported a checkpoint. */
    long checkpointRound;

    private final World world;
    private final long number;
    private final SimulatedDisk disk;
    private final Mailbox run;
    private final CompletableFuture<Ending> trained = new CompletableFuture<>();
    private List<Long> former = List.of();
    private OptionalInt remaining;
    private RunRecord.State state = RunRecord.State.BEGUN;

    /** The newest state of this run's hub; null for none. */
    private HubState stored;

    private long stillNanos;
    private long session;

    /** Null until the run has begun. */
    private LoopHub hub;

    /** The checkpoint that has allowed a stop; null for none. */
    private Optional<KeptAtStop> tried;

    private Report.ModelFile model;
    private CompletableFuture<Void> recording = CompletableFuture.completedFuture(null);
    private long recordingSince;
    private long waitsSince;
    private boolean hasResult;

    Server(World world, Command command, long number, Consumer<Term.Event> term) {
        this.world = world;
        this.command = command;
        this.number = number;
        this.term = term;
        disk = command.computer.runDisk;
        run = command.mailbox.child();
        cluster = new Cluster(world, command, command.mailbox);
        opened = world.now();
        world.story.tell(command, Episode.TERM, Long.toString(number));
    }

    private CompletableFuture<Void> write(Runnable change) {
        return disk.write(command.mailbox, change);
    }

    @Override
    public CompletableFuture<Void> admission() {
        return command.admission();
    }

    @Override
    public CompletableFuture<String> openDirectory(RunCopy before) {
        former = HubState.in(before).map(HubState::former).orElse(List.of());
        stored = world.shape.hasFixedLeader() ? command.files.hub : null;
        return write(() -> {}).thenApply(written -> "run-of-" + command);
    }

    @Override
    public boolean hasAllMachines() {
        return cluster.endpoints().containsAll(command.election.liveTrainers());
    }

    @Override
    public int trainingMachines() {
        return command.election.liveTrainers().size() + (command.computer.trains() ? 1 : 0);
    }

    private List<Long> endpoints() {
        return cluster.endpoints().stream()
                .filter(each -> each.computer.trains())
                .map(each -> each.process)
                .toList();
    }

    @Override
    public boolean lacksFormerMembers() {
        return endpoints().size() < former.size() && Collections.disjoint(endpoints(), former);
    }

    @Override
    public CompletableFuture<Boolean> keepSurvivors() {
        return write(() -> {}).thenApply(written -> !Collections.disjoint(endpoints(), former));
    }

    @Override
    public CompletableFuture<Boolean> takeOver(RunCopy before, boolean hasSurvivors, List<String> warnings) {
        stored = HubState.in(before).orElseThrow();
        state = before.state();
        stillNanos = hasSurvivors ? 0 : world.now() - stored.storedAt();
        world.story.tell(
                command, Episode.TAKEOVER, "of state " + stored.number() + (hasSurvivors ? " with survivors" : ""));
        warnings.forEach(command::notice);
        return write(() -> command.files.hub = stored).thenApply(written -> world.shape.hasOwnData());
    }

    @Override
    public CompletableFuture<Void> startServer(OptionalInt remainingMembers) {
        remaining = remainingMembers;
        return command.mailbox.pause(world.seconds(0.1, 1)).thenRun(cluster::start);
    }

    @Override
    public boolean needsMembers() {
        return stored == null;
    }

    @Override
    public Members members() {
        List<Command> members = cluster.members();
        return new Members(
                members.stream().map(Command::toString).toList(),
                !command.computer.trains() || members.contains(command));
    }

    @Override
    public boolean hasScriptFailed() {
        return false;
    }

    @Override
    public CompletableFuture<Boolean> completeExperiment(List<String> members) {
        return command.mailbox
                .pause(world.seconds(0.1, 3))
                .thenCompose(loaded ->
                        members.isEmpty() ? CompletableFuture.completedFuture(true) : startScript(members.get(0), 0));
    }

    @Override
    public boolean startsScriptsEarly() {
        return stored == null;
    }

    /** A member whose script fails does not answer until it has left. */
    @Override
    public CompletableFuture<Boolean> startScript(String member, int seat) {
        Optional<Command> asked = cluster.members().stream()
                .filter(each -> each.toString().equals(member))
                .findFirst();
        return asked.isEmpty() || asked.get().member.startScript(seat)
                ? CompletableFuture.completedFuture(asked.isPresent())
                : departureOf(asked.get());
    }

    private CompletableFuture<Boolean> departureOf(Command member) {
        return cluster.members().contains(member)
                ? command.mailbox.pause(TICK / 10).thenCompose(paused -> departureOf(member))
                : CompletableFuture.completedFuture(false);
    }

    @Override
    public CompletableFuture<Ending> train() {
        state = RunRecord.State.BEGUN;
        waitsSince = world.now();
        term.accept(new Term.Assembled(true, world.shape.hasOwnData()));
        run.every(TICK, this::tick);
        return trained;
    }

    private void tick() {
        if (recording.isDone()) {
            recordingSince = world.now();
            recording = write(() -> {}).whenComplete((written, failure) -> failIf(failure));
        }
        long timeout = Shape.WAITS.members().toNanos();
        int least = world.shape.members().min();
        if (hub != null) {
            waitsSince = hub.lacksNodes() ? waitsSince : world.now();
        } else if (cluster.members().size() >= remaining.orElse(least)
                || world.now() - waitsSince > timeout
                        && cluster.members().size() >= Math.min(least, remaining.orElse(least))) {
            if (cluster.doAllAnswer()) {
                begin();
            }
        }
        if (world.now() - waitsSince > (hub == null ? 2 * timeout : timeout)) {
            fail("too few members have come");
        }
    }

    @Override
    public long announcements() {
        return command.announcements;
    }

    private void begin() {
        waitsSince = world.now();
        hub = world.nodes.hub(world.nextNumber(), Chunks::inMemory);
        session = stored == null ? world.nextNumber() : stored.session();
        world.progress.onBegin(this, stored);
        if (stored != null) {
            try {
                hub.restore(new SavedState(List.of(stored.bytes())), List.of());
            } catch (DecodeException e) {
                throw new AssertionError(e);
            }
            hub.recall(List.of());
        }
        remaining.ifPresent(members -> hub.giveUpAbsent());
        long nanos = stored == null ? 0 : stored.nanos() + world.now() - stored.storedAt() - stillNanos;
        cluster.begin(
                new Hub(nanos),
                session,
                stored != null,
                stored == null ? List.of() : stored.former(),
                slots -> term.accept(new Term.Reachable(!slots.get(0))));
    }

    long session() {
        return session;
    }

    private void failIf(Throwable failure) {
        if (failure != null) {
            fail(Failure.of(failure).getMessage());
        }
    }

    private void fail(String reason) {
        if (run.isOpen()) {
            command.notice("the run has failed: " + reason);
            stopHub();
            trained.complete(Ending.ofRun(ExitCodes.UNFINISHED, reason));
        }
    }

    private void stopHub() {
        run.close();
        cluster.stopHub();
    }

    private final class Hub extends NodeHost {
        private final List<RunEvent> events = new ArrayList<>();

        Hub(long nanos) {
            super(world.clock, command.mailbox, hub, nanos);
        }

        @Override
        void transmit(int to, Message message) {
            if (message instanceof Message.EvaluationRequest request && request.round() > 0) {
                world.story.tell(command, Episode.LAST_STEP, "in round " + request.round());
            }
            cluster.send(world.scripts.n, to, message);
        }

        @Override
        public void persist(Durable part) {
            byte[] bytes = part.saved().chunks().toBytes();
            await(() -> {
                List<Long> members =
                        cluster.members().stream().map(each -> each.process).toList();
                HubState next = new HubState(
                        session,
                        world.nextNumber(),
                        stored == null ? 0 : stored.number(),
                        part.round(),
                        nanos(),
                        world.now(),
                        members,
                        bytes);
                stored = next;
                return write(() -> command.files.hub = next)
                        .whenComplete((written, failure) -> failIf(failure))
                        .thenCompose(written -> askVoters(answer -> new Term.Stored(next.encoded(), answer)))
                        .thenRun(() -> world.progress.onCommitted(next));
            });
        }

        /** Fails if this machine no longer leads. */
        private CompletableFuture<Void> askVoters(Function<CompletableFuture<Boolean>, Term.Event> request) {
            CompletableFuture<Boolean> answer = new CompletableFuture<>();
            long asked = world.now();
            if (mailbox.isOpen()) {
                term.accept(request.apply(answer));
            }
            return answer.thenAccept(isCommitted -> {
                if (!isCommitted) {
                    fail("this machine has lost the lead");
                    throw new Failure(Ending.unfinished(""));
                }
                world.commits.onCommitted(Server.this, asked);
            });
        }

        @Override
        void onReport(Report report) {
            if (report instanceof Report.Script script) {
                events.add(script.event());
                onEvent(script.event());
            } else if (report instanceof Report.Checkpointed written) {
                checkpointRound = Math.max(checkpointRound, written.round());
                term.accept(new Term.Checkpointed(written.round()));
            } else if (report instanceof Report.ModelFile file) {
                model = file;

            } else if (report instanceof Report.Finished end) {
                askVoters(Term.Confirm::new).thenRun(() -> command.mailbox.after(0, () -> onFinished(end)));
            }
        }

        private void onEvent(RunEvent event) {
            if (event instanceof RunEvent.Trouble trouble) {
                world.story.tell(command + "'s hub", trouble.text());
            }
            if (event instanceof RunEvent.WentBack back) {
                world.progress.onReturn(Server.this, Math.max(0, back.round()));
            } else if (event instanceof RunEvent.SliceLost lost) {
                world.account.onSliceLost(lost);
            }
        }

        private void onFinished(Report.Finished end) {
            if (end.lacksCheckpoint()) {
                world.progress.onNoCheckpoint(Server.this);
            }
            if (end.outcome() != Report.Outcome.STOPPED) {
                fail(end.reason());
            } else if (run.isOpen()) {
                world.account.check(model, events);
                write(() -> command.files.hasResult = true).whenComplete((written, failure) -> {
                    failIf(failure);
                    if (run.isOpen()) {
                        hasResult = true;
                        world.story.tell(command, Episode.RESULT, "");
                        trained.complete(Ending.ofRun(ExitCodes.DONE, ""));
                    }
                });
            }
        }
    }

    @Override
    public CompletableFuture<Void> revoke(String name) {
        return write(() -> {});
    }

    @Override
    public CompletableFuture<Void> probeDisk() {
        return write(() -> {});
    }

    @Override
    public boolean isRecordingBlocked() {
        return !recording.isDone()
                && world.now() - recordingSince > Timeouts.current().disk().toNanos();
    }

    @Override
    public CompletableFuture<Optional<KeptAtStop>> tryCheckpoint() {
        return commonCheckpoint(true).thenApply(kept -> {
            boolean isRefused = kept.orElse(null) instanceof KeptAtStop.Unwritable;
            tried = isRefused ? null : kept;
            if (isRefused) {
                hub.expectStop(false);
            }
            return kept;
        });
    }

    private CompletableFuture<Optional<KeptAtStop>> commonCheckpoint(boolean mayRefuse) {
        CompletableFuture<KeptAtStop> kept = new CompletableFuture<>();
        if (hub != null && run.isOpen()) {
            hub.expectStop(true);
            hub.checkpointAll(mayRefuse).thenAccept(kept::complete);
        }
        command.mailbox.after(hub == null ? 0 : FOR_CHECKPOINT, () -> kept.complete(null));
        return kept.thenApply(Optional::ofNullable);
    }

    @Override
    public boolean isFinishing() {
        return hub != null && hub.isFinishing();
    }

    @Override
    public boolean claimStop() {
        return hub == null || hub.claimStop();
    }

    @Override
    public CompletableFuture<Optional<KeptAtStop>> checkpointAll() {
        isEnding = true;
        return (tried == null ? commonCheckpoint(false) : CompletableFuture.completedFuture(tried)).thenApply(kept -> {
            boolean isWritten = kept.filter(KeptAtStop::isWritten).isPresent();
            state = hub == null ? state : RunRecord.State.ofStop(isWritten);
            return kept;
        });
    }

    @Override
    public boolean isPersistent() {
        return true;
    }

    @Override
    public boolean hasRun() {
        return true;
    }

    @Override
    public CompletableFuture<Outcome> interruptRun(String advice) {
        stopHub();
        return disk.read(command.mailbox, () -> new Outcome(state, true));
    }

    @Override
    public CompletableFuture<Outcome> stopRun(Ending end) {
        isEnding = true;
        stopHub();
        return command.mailbox
                .pause(world.seconds(0, 0.2))
                .thenApply(stopped -> new Outcome(hasResult ? RunRecord.State.FINISHED : state, stored != null));
    }

    @Override
    public CompletableFuture<Void> dismissMembers(Ending why) {
        if (why.exitCode() == ExitCodes.DONE) {
            world.story.tell(command, Episode.FINISH, "");
        }
        cluster.dismissAll(why);
        return command.mailbox
                .pause(world.seconds(0.1, 2))
                .thenRun(cluster::close)
                .thenCompose(closed -> disk.read(command.mailbox, () -> null));
    }

    @Override
    public void cutOff() {
        cluster.close();
    }

    @Override
    public void abandon() {
        stopHub();
        cluster.close();
    }

    @Override
    public CompletableFuture<Void> close() {
        abandon();
        return disk.read(command.mailbox, () -> null);
    }

    boolean hasResult() {
        return hasResult;
    }

    @Override
    public String toString() {
        return command + " in term " + number;
    }
}
