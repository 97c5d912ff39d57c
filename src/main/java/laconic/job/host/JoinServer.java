package laconic.job.host;

import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;
import laconic.actor.host.PlannedReturn;
import laconic.actor.rules.Seating;
import laconic.experiment.trial.Trial;
import laconic.node.Node;
import laconic.node.NodeWrapper;
import laconic.node.Report;
import laconic.script.hub.LoopHub;
import laconic.store.RunHead;
import laconic.store.RunLog;

/** The program of the member that has the server in {@code laconic join}. */
final class JoinServer extends ClusterProgram {

    private final Leader.Parts parts;
    private final PlannedReturn lastStop;
    /** Present in a run with a token and chosen shares. */
    private final Optional<ServingMachines> machines;

    private volatile List<String> firstMembers;
    private volatile boolean hasCheckpoint;
    private volatile Optional<LoopHub> loops = Optional.empty();

    JoinServer(Leader.Parts parts, PlannedReturn lastStop, Optional<ServingMachines> machines) {
        super(false, parts.members().isPersistent(), null, parts.members().endpoint());
        this.parts = parts;
        this.lastStop = lastStop;
        this.machines = machines;
        firstMembers = parts.network()
                .ownHost(); // A continued run may place its workers before this machine's member has its port.
    }

    /** Whether a worker has reported a checkpoint to this server. */
    boolean hasCheckpoint() {
        return hasCheckpoint;
    }

    /** As {@link LoopHub#expectStop}. */
    void expectStop() {
        loops.ifPresent(LoopHub::expectStop);
    }

    /** Assigns the first workers to these members. */
    void assignFirstWorkers(List<String> members) {
        firstMembers = members;
    }

    @Override
    public List<String> firstMembers() {
        return firstMembers;
    }

    @Override
    public int membersMax() {
        return parts.setup().asked().members().max();
    }

    @Override
    public TrainingCheck survey() {
        return parts.setup().check();
    }

    @Override
    public Seating seating() {
        return machines.isPresent() ? machines.get() : Seating.ANY;
    }

    @Override
    void prepare(Trial trial, String text, List<Integer> nodes, Supplier<Path> folder) {
        super.prepare(trial, text, nodes, folder);
        if (trial.slices() != null) {
            machines.ifPresent(each -> each.setShares(trial.slices().layout().hosts()));
        }
        parts.mandate().onTrial(trial);
    }

    @Override
    public void onHub(Node hub) {
        loops = Optional.ofNullable(NodeWrapper.find(hub, LoopHub.class));
        parts.scripts().onHub(hub);
        remainingMembers().ifPresent(members -> hub.giveUpAbsent());
    }

    @Override
    public OptionalInt remainingMembers() {
        return parts.mandate().remainingMembers();
    }

    @Override
    public void onStored(RunHead head, RunLog.Recovered state) {
        parts.mandate().commit(head, state);
    }

    @Override
    public void onReachable(BitSet slots) {
        parts.mandate().onReachable(slots);
    }

    @Override
    public Report corrected(Report report) {
        if (report instanceof Report.Checkpointed written) {
            hasCheckpoint = true;
            parts.mandate().onCheckpoint(written.round());
        }
        if (report instanceof Report.Finished) {
            parts.mandate().confirm();
        }
        return lastStop.apply(report);
    }

    @Override
    public Report.ModelFile newestModel() {
        return parts.scripts().newestModel();
    }
}
