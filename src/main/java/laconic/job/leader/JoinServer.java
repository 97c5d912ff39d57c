package laconic.job.leader;

import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import laconic.actor.host.PlannedReturn;
import laconic.actor.rules.Seating;
import laconic.experiment.trial.Trial;
import laconic.job.Term;
import laconic.job.setup.ClusterProgram;
import laconic.job.setup.JoinSetup;
import laconic.job.setup.TrainingCheck;
import laconic.node.Node;
import laconic.node.Report;
import laconic.process.PageKey;
import laconic.store.RunHead;
import laconic.store.RunLog;
import laconic.store.RunRecord;

/** The program of the member that has the server in {@code laconic join}. It tells the {@link Term} what the hub does. */
final class JoinServer extends ClusterProgram {

    /** What the hub waits for. Both calls throw {@link java.io.UncheckedIOException} if this machine no longer leads. */
    interface Votes {
        /** Returns when every successor will begin with this state of the hub, or with a later one. */
        void commit(RunHead head, RunLog.Recovered state, boolean isMovable);

        void confirm();

        void onReachable(boolean lacksFirstWorker);
    }

    private final JoinSetup setup;
    private final ServerScripts scripts;
    private final Consumer<Term.Event> term;
    private final Votes votes;
    private final PlannedReturn lastStop;
    private final OptionalInt remainingMembers;
    private final LongSupplier announcements;
    private final Attendance attendance;
    private final Story story;

    /** Present in a run with a token and chosen shares. */
    private final Optional<ServingMachines> machines;

    private volatile List<String> firstMembers;
    private volatile boolean isMovable;
    private volatile boolean hasCheckpoint;

    JoinServer(
            JoinSetup setup,
            ServerNetwork network,
            RunRecord record,
            ServerScripts scripts,
            Consumer<Term.Event> term,
            Votes votes,
            OptionalInt remainingMembers,
            LongSupplier announcements,
            Attendance attendance,
            Story story)
            throws IOException {
        super(false, network.members().isPersistent(), null, network.members().endpoint());
        this.setup = setup;
        this.scripts = scripts;
        this.term = term;
        this.votes = votes;
        this.remainingMembers = remainingMembers;
        this.announcements = announcements;
        this.attendance = attendance;
        this.story = story;
        lastStop = new PlannedReturn(record.returnsAfter());
        machines = network.seating(record.folder().resolve("machines"));
        firstMembers =
                network.ownHost(); // A continued run may place its workers before this machine's member has its port.
    }

    /** Whether a worker has reported a checkpoint to this server. */
    boolean hasCheckpoint() {
        return hasCheckpoint;
    }

    /** Assigns the first workers to these members. */
    void assignFirstWorkers(List<String> members) {
        firstMembers = members;
    }

    @Override
    public PageKey pageKey() {
        return PageKey.ofProcess();
    }

    @Override
    public List<String> firstMembers() {
        return firstMembers;
    }

    @Override
    public int membersMax() {
        return setup.asked().members().max();
    }

    @Override
    public TrainingCheck survey() {
        return setup.check();
    }

    @Override
    public Seating seating() {
        return machines.isPresent() ? machines.get() : Seating.ANY;
    }

    @Override
    protected void prepare(Trial trial, String text, List<Integer> nodes, Supplier<Path> folder) {
        super.prepare(trial, text, nodes, folder);
        if (trial.slices() != null) {
            machines.ifPresent(each -> each.setShares(trial.slices().layout().hosts()));
        }
        isMovable = trial.hasHubWithoutModel();
        term.accept(new Term.Assembled(isMovable, trial.experiment().hasOwnData()));
    }

    @Override
    public void onHub(Node hub) {
        scripts.onHub(hub);
        remainingMembers.ifPresent(members -> hub.giveUpAbsent());
    }

    @Override
    public long announcements() {
        return announcements.getAsLong();
    }

    @Override
    public OptionalInt remainingMembers() {
        return remainingMembers;
    }

    @Override
    public void onStored(RunHead head, RunLog.Recovered state) {
        votes.commit(head, state, isMovable);
    }

    @Override
    public void onReachable(BitSet slots) {
        votes.onReachable(!slots.get(0));
    }

    @Override
    public Report corrected(Report report) {
        switch (report) {
            case Report.Checkpointed(long round) -> {
                hasCheckpoint = true;
                term.accept(new Term.Checkpointed(round));
                story.onCheckpoint(round);
            }
            case Report.Finished _ -> votes.confirm();
            case Report.RoundClosed _, Report.Evaluated _, Report.ModelFile _, Report.Incident _, Report.Script _ -> {}
        }
        return lastStop.apply(report);
    }

    @Override
    public Report named(Report report) {
        return attendance.named(report);
    }

    @Override
    public String nameOf(String member) {
        return attendance.nameOf(member);
    }

    @Override
    public boolean isRemoved(String member) {
        return attendance.isRemoved(member);
    }

    /** Adds a sentence to the run's log. */
    void record(String sentence) {
        story.add(sentence);
    }

    @Override
    public Report.ModelFile newestModel() {
        return scripts.newestModel();
    }
}
