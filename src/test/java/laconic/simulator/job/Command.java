package laconic.simulator.job;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import laconic.job.AttemptsPort;
import laconic.job.CodeVersion;
import laconic.job.Ending;
import laconic.job.Failure;
import laconic.job.Host;
import laconic.job.Job;
import laconic.job.KeeperPort;
import laconic.job.Machine;
import laconic.job.MachinePort;
import laconic.job.MirrorPort;
import laconic.job.RunCopy;
import laconic.job.ServerPort;
import laconic.job.Term;
import laconic.job.Terminal;
import laconic.job.VotingPort;
import laconic.job.WorkersPort;
import laconic.job.election.Participant;
import laconic.job.election.ReplicatedEntry;
import laconic.job.election.Standing;
import laconic.process.Timeouts;
import laconic.simulator.job.SimulatedNetwork.Connection;

/** One process of {@code laconic join}, or one attempt of a {@link Receiver}: the real {@link Machine} with its simulated ports, and its link to the leader's endpoint. */
final class Command implements MachinePort, Terminal {

    private static final long RETRY = Clock.SECOND / 2;
    private static final long LINK_SILENCE = 12 * Clock.SECOND;
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    final Computer computer;
    final Computer.Files files;
    final Mailbox mailbox;
    final ElectionConnections election;
    final long process;
    final long started;
    final Optional<CodeVersion> code;

    /** Of the files that its script runs. */
    final int runningVersion;

    long announcements;
    boolean isSignalled;

    /** Null before this machine's first term. */
    Server server;

    /** Null until the workers start. */
    Member member;

    /** The last link to a leader's cluster; both are null before the first. */
    Connection link;

    Cluster cluster;

    /** An error that lasts as long as the process, as a low limit on open files. */
    boolean cannotSendFiles;

    /** What the user has read last about the command's end. */
    String lastError = "";

    /** The names whose tokens this machine refuses. */
    List<String> removed = List.of();

    private final World world;
    private final Host<Machine.Event> host;
    private final CompletableFuture<Void> admission = new CompletableFuture<>();
    private long term;
    private int leaderPlace;
    private boolean leads;
    private boolean isLeaving;

    Command(
            World world,
            Computer computer,
            Optional<CodeVersion> code,
            int version,
            BiConsumer<Command, Ending> onExit) {
        this.world = world;
        this.computer = computer;
        this.code = code;
        runningVersion = version;
        files = computer.files;
        mailbox = new Mailbox(world.clock);
        process = world.nextNumber();
        started = world.now();
        election = new ElectionConnections(world, this);
        Shape shape = world.shape;
        leaderPlace = shape.hasFixedLeader() ? 0 : Participant.NO_PLACE;
        Job job = new Job(
                files.identity,
                computer.trains(),
                shape.members(),
                shape.addressList(),
                shape.hasFixedLeader(),
                shape.isInPods(),
                code,
                Shape.WAITS,
                Timeouts.current());
        Consumer<Ending> exit = ending -> {
            world.story.tell(this, "exits with " + ending.exitCode() + " " + ending.reason());
            kill(false);
            onExit.accept(this, ending);
        };
        world.story.tell(this, "starts");
        host = new SimulatedHost<>(
                world,
                toString(),
                mailbox,
                own -> new Machine(own, job, this, exit),
                thrown -> world.story.violate(this + " has failed:", thrown));
        mailbox.every(RETRY, this::dialLeader);
        if (shape.hasFixedLeader()) {
            mailbox.after(
                    Shape.WAITS.join().toNanos(),
                    () -> admission.completeExceptionally(
                            new Failure(Ending.unfinished("the first machine does not answer"))));
        }
    }

    void signal() {
        isSignalled = true;
        host.tell(new Machine.Signalled(PATIENCE));
    }

    /** @param isPowerCut whether the other ends of its connections hear nothing of it */
    void kill(boolean isPowerCut) {
        mailbox.close();
        if (!isPowerCut) {
            world.network.connectionsOf(this).forEach(Connection::close);
        }
    }

    /** This machine's server, while its endpoint is open. */
    Optional<Server> serving() {
        return Optional.ofNullable(server).filter(each -> each.cluster.isOpen());
    }

    /** A machine that is ending does not answer a call for its code. */
    boolean sharesCode() {
        return computer.index < world.shape.addresses()
                && !isLeaving
                && !(server != null && server.isEnding && serving().isPresent());
    }

    AttemptsPort.Source asSource(String address) {
        return new AttemptsPort.Source(address, code, serving().isPresent() || world.shape.hasFixedLeader(), false);
    }

    @Override
    public long announcements() {
        return announcements;
    }

    @Override
    public Optional<String> progress() {
        return Optional.empty();
    }

    @Override
    public void showProgress(String line) {
        notice(line);
    }

    @Override
    public String pageRemark() {
        return "";
    }

    @Override
    public void follow(Standing standing, RunCopy copy) {
        removed = copy.removed();
        isLeaving = standing.self().isLeaving();
        if (!world.shape.hasFixedLeader() && (standing.term() != term || standing.leaderPlace() != leaderPlace)) {
            term = standing.term();
            leads = standing.leaderPlace() == standing.self().place();
            leaderPlace = standing.leaderPlace();
            Optional.ofNullable(link).ifPresent(Connection::abort);
        }
    }

    private void dialLeader() {
        if (leaderPlace == Participant.NO_PLACE || link != null && link.isOpen()) {
            return;
        }
        (leads ? Optional.of(this) : world.network.dial(this, leaderPlace))
                .ifPresent(leader -> leader.serving().ifPresent(found -> {
                    Optional<String> objection = code.flatMap(
                            own -> own.objection(leader.code.orElseThrow().hash()));
                    if (objection.isPresent()) {
                        election.exclude(objection.get());
                        return;
                    }
                    link = world.network.connect(this, leader, LINK_SILENCE, () -> {});
                    cluster = found.cluster;
                    cluster.admit(link);
                    admission.complete(null);
                }));
    }

    @Override
    public CompletableFuture<Void> admission() {
        return admission;
    }

    @Override
    public Terminal terminal() {
        return this;
    }

    @Override
    public void notice(String sentence) {
        world.story.require(!sentence.contains("internal error"), this + " says: " + sentence);
        if (sentence.contains("gives up the lead")) {
            world.story.tell(this, Episode.GIVE_UP, sentence);
        } else if (sentence.startsWith("a standby takes over")) {
            world.story.tell(this, Episode.HANDOVER, sentence);
        } else {
            world.story.tell(this, sentence);
        }
    }

    @Override
    public void error(Failure failure) {
        if (failure.getCause() != null) {
            world.story.violate(this + " has failed:", failure.getCause());
        }
        notice("error: " + failure.getMessage());
        lastError = failure.getMessage();
    }

    @Override
    public ReplicatedEntry newestOnDisk() {
        return files.promise.entry();
    }

    @Override
    public VotingPort voting() {
        return election;
    }

    boolean hasKeeper() {
        return world.shape.hasKeeper() && computer.hasInvitation();
    }

    @Override
    public Optional<KeeperPort> keeper() {
        return hasKeeper() ? Optional.of(new KeeperLink(world, this)) : Optional.empty();
    }

    @Override
    public Optional<MirrorPort> mirror() {
        return computer.hasInvitation() && world.shape.addresses() > 1
                ? Optional.of(new StandbyCopies(world, this))
                : Optional.empty();
    }

    @Override
    public WorkersPort workers(Consumer<Machine.Event> machine) {
        member = new Member(world, this, machine);
        return member;
    }

    @Override
    public ServerPort server(Standing elected, Consumer<Term.Event> events) {
        server = new Server(world, this, elected.term(), events);
        return server;
    }

    @Override
    public boolean isOfRun(RunCopy copy) {
        return true;
    }

    @Override
    public String toString() {
        return files.identity;
    }
}
