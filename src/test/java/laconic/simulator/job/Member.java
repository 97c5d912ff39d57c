package laconic.simulator.job;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import laconic.compress.coding.SavedState;
import laconic.job.Ending;
import laconic.job.Failure;
import laconic.job.Machine;
import laconic.job.Term;
import laconic.job.WorkersPort;
import laconic.node.DismissalCause;
import laconic.node.Message;
import laconic.node.Node;
import laconic.node.Report;
import laconic.node.WorkerDisk;
import laconic.node.event.RunEvent;
import laconic.script.message.KeptAtStop;

/** One machine's member of the cluster. It hosts a real worker node with its {@link StandInLoop}, and holds that node for the next server. */
final class Member implements WorkersPort {

    private static final long POLL = Clock.SECOND / 5;

    final Command command;

    /** Grows when the member drops its worker, and joins anew. */
    int incarnation;

    /** Null without a worker. */
    Worker worker;

    private final World world;
    private final Consumer<Machine.Event> machine;
    private final CompletableFuture<Void> joined = new CompletableFuture<>();
    private final CompletableFuture<Ending> dismissal = new CompletableFuture<>();
    private final CompletableFuture<String> refusal = new CompletableFuture<>();
    private boolean hasLeft;

    /** The seat for which the script has started before the run; -1 for none. */
    private int seat = -1;

    Member(World world, Command command, Consumer<Machine.Event> machine) {
        this.world = world;
        this.command = command;
        this.machine = machine;
    }

    boolean hasLeft() {
        return hasLeft;
    }

    void onJoined() {
        joined.complete(null);
    }

    void onDismissed(Ending why) {
        dismissal.complete(why);
    }

    /** Returns whether the script works. */
    boolean startScript(int ofSeat) {
        if (seat != ofSeat) {
            seat = ofSeat;
            world.story.tell(command, "starts its script for seat " + seat);
        }
        return !isRefused();
    }

    boolean isRefused() {
        command.computer.scriptError.ifPresent(refusal::complete);
        return refusal.isDone();
    }

    /** Keeps a worker of this run, unless a hub has ended its script. Returns whether the member has one. */
    boolean recall(long session) {
        boolean holds = worker != null && worker.session == session && !worker.loop.isEnding;
        if (holds) {
            worker.on(node -> node.onNewRelay(worker));
        }
        return holds;
    }

    /** Starts a new worker, in place of any earlier one. */
    void host(long session, boolean returning, long nanos) {
        dropWorker();
        machine.accept(new Machine.Hosting(world.shape.hasOwnData()));
        command.files.owesFiles = command.hasKeeper() && !world.shape.hasOwnData();
        WorkerFiles files = new WorkerFiles(session);
        long process = world.nextNumber();
        StandInLoop loop =
                new StandInLoop(world.scripts, command.computer.worker, process, files::readState, files::writeState);
        worker = new Worker(session, loop, world.nodes.worker(loop, process, returning, files), nanos);
        world.story.tell(
                command,
                "hosts worker " + loop.worker + " with a checkpoint of round "
                        + command.files.checkpoint(session).round());
        worker.on(node -> node.onStart(worker));
        worker.mailbox.every(POLL, worker::runScript);
    }

    private void dropWorker() {
        Optional.ofNullable(worker).ifPresent(each -> each.mailbox.close());
        worker = null;
    }

    @Override
    public CompletableFuture<Void> join() {
        Duration timeout = Shape.WAITS.join();
        command.mailbox.after(
                timeout.toNanos(),
                () -> joined.completeExceptionally(new Failure(
                        Ending.unfinished("no cluster has answered within " + timeout.toSeconds() + " s"))));
        return joined;
    }

    @Override
    public CompletableFuture<Ending> dismissal() {
        return dismissal;
    }

    @Override
    public CompletableFuture<String> refusal() {
        return refusal;
    }

    @Override
    public CompletableFuture<Void> reportRefusal(String cause) {
        command.link.send(
                command.link.listener,
                () -> command.link
                        .listener
                        .serving()
                        .ifPresent(leader -> leader.term.accept(new Term.Refused(command.files.identity, cause))));
        return command.mailbox.pause(POLL);
    }

    @Override
    public CompletableFuture<String> replacement() {
        return new CompletableFuture<>();
    }

    @Override
    public Optional<String> refusalOfScript() {
        return Optional.empty();
    }

    @Override
    public boolean hasServer() {
        return command.cluster != null && command.cluster.hasSeatOf(this);
    }

    @Override
    public List<String> takeNotices() {
        return List.of();
    }

    @Override
    public void restart() {
        dropWorker();
        incarnation++;
    }

    @Override
    public CompletableFuture<Void> handOver() {
        if (worker == null || worker.loop.isGone || worker.loop.hasExited) {
            return command.mailbox.pause(0);
        }
        worker.loop.isDeparting = true;
        return command.mailbox.pause(POLL).thenCompose(paused -> handOver());
    }

    @Override
    public CompletableFuture<Optional<KeptAtStop>> checkpoint() {
        Worker kept = worker;
        return command.computer.stateDisk.read(
                command.mailbox, () -> Optional.ofNullable(kept).map(Worker::keepNewestModel));
    }

    @Override
    public CompletableFuture<Optional<String>> rescueModel() {
        return command.computer.runDisk.write(command.mailbox, () -> {}).thenApply(written -> Optional.empty());
    }

    @Override
    public CompletableFuture<Optional<String>> continuingCommand() {
        return command.computer.stateDisk.read(command.mailbox, Optional::empty);
    }

    @Override
    public CompletableFuture<Optional<String>> record(DismissalCause cause) {
        return command.computer.stateDisk.read(command.mailbox, Optional::empty);
    }

    @Override
    public boolean keepsResult() {
        return false;
    }

    @Override
    public CompletableFuture<Void> leave() {
        hasLeft = true;
        dropWorker();
        return command.mailbox.pause(world.seconds(0.05, 1));
    }

    /** A write to a disk that hangs holds up the worker. The script's state is written only beside its model. */
    private final class WorkerFiles implements WorkerDisk {
        private final long session;
        private final SimulatedDisk disk = command.computer.stateDisk;

        WorkerFiles(long session) {
            this.session = session;
        }

        @Override
        public SavedState read() {
            return command.files.checkpoint(session).model();
        }

        StandInLoop.Saved readState() {
            return command.files.checkpoint(session).script();
        }

        @Override
        public void write(SavedState model) throws WorkerDisk.Failure {
            if (disk.isFull()) {
                throw new WorkerDisk.Failure(new IOException("No space left on device"));
            }
            SavedState copied = model.copied();
            change(() -> new WorkerCheckpoint(copied, readState(), world.nextNumber()));
        }

        void writeState(StandInLoop.Saved state) {
            if (!disk.isFull()) {
                change(() -> new WorkerCheckpoint(read(), state, world.nextNumber()));
                command.files.saved = Math.max(command.files.saved, state.round());
            }
        }

        private void change(Supplier<WorkerCheckpoint> next) {
            if (disk.hangs()) {
                Mailbox node = worker.mailbox;
                worker.await(() -> disk.read(
                        command.mailbox,
                        () -> node.isOpen() ? command.files.checkpoints.put(session, next.get()) : null));
            } else {
                command.files.checkpoints.put(session, next.get());
            }
        }
    }

    final class Worker extends NodeHost {
        final long session;
        final StandInLoop loop;

        private final Node node;

        private Worker(long session, StandInLoop loop, Node node, long nanos) {
            super(world.clock, command.mailbox, node, nanos);
            this.session = session;
            this.loop = loop;
            this.node = node;
        }

        @Override
        void beforeEvent() {
            loop.now = nanos();
        }

        private void runScript() {
            on(own -> {
                if (!loop.isGone) {
                    loop.proceed();
                }
                own.onTimer(StandInLoop.TIMER, this);
            });
        }

        /** Null without a model to keep. */
        private KeptAtStop keepNewestModel() {
            mailbox.close();
            try {
                long round = node.keepNewestModel();
                if (round > 0) {
                    loop.saveState(round);
                    world.story.tell(command, "keeps round " + round);
                }
                return round > 0 ? loop.keptAtStop() : null;
            } catch (WorkerDisk.Failure e) {
                return new KeptAtStop.Unwritable(e.getMessage());
            }
        }

        @Override
        void transmit(int to, Message message) {
            Cluster cluster = command.cluster;
            command.link.send(command.link.listener, () -> cluster.relay(this, to, message));
        }

        @Override
        void onReport(Report report) {
            if (report instanceof Report.Script script && script.event() instanceof RunEvent.Trouble trouble) {
                world.story.tell(command, trouble.text());
            }
        }
    }
}
