package laconic.simulator.job;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import laconic.job.BackupVersion;
import laconic.job.RunCopy;

/** The second invariant: stored progress never goes back, unless all newer copies are lost. It holds for the hub's state and for the model. */
final class Progress {

    private final World world;

    /** By number. */
    private final Map<Long, HubState> committed = new HashMap<>();

    /** By time, the keeper's backup. */
    private final TreeMap<Long, BackupVersion> backups = new TreeMap<>(Map.of(-1L, BackupVersion.NONE));

    /** By worker, when its newest command began. */
    private final Map<Integer, Long> started = new TreeMap<>();

    /** Null before the first commit. */
    private HubState newest;

    private boolean areAllCheckpointsLost;

    Progress(World world) {
        this.world = world;
    }

    void onCommitted(HubState state) {
        committed.put(state.number(), state);
        newest = newest == null || state.number() > newest.number() ? state : newest;
    }

    /** @param from the state with which a hub begins; null for a new run */
    void onBegin(Server leader, HubState from) {
        long begins = from == null ? 0 : from.number();
        for (HubState newer = newest;
                newer != null && newer.number() > begins && newer.storedAt() < leader.opened;
                newer = committed.get(newer.parent())) {
            for (String holder : holders(leader, newer.number())) {
                world.story.require(
                        false,
                        leader + " goes back to the hub's state " + begins + ", although " + holder + " has state "
                                + newer.number());
            }
        }
    }

    /** With a range of members, the others may found the run without a machine that is away. */
    private List<String> holders(Server leader, long state) {
        Predicate<RunCopy> hasState =
                copy -> HubState.in(copy).filter(each -> each.number() == state).isPresent();
        Stream<String> machines = world.computers.stream()
                .filter(each -> !world.shape.members().grows()
                        || leader.cluster.endpoints().stream()
                                .anyMatch(command ->
                                        command.files == each.files && command.started < leader.opened - Clock.SECOND))
                .filter(each -> hasState.test(RunCopy.of(each.files.promise.entry())))
                .map(Computer::toString);
        Stream<String> keeper = world.keeper.backup().stream()
                .filter(each -> hasState.test(each.copy())
                        && world.isCalmSince(leader.opened)
                        && backups.lastKey() < leader.opened)
                .map(each -> "the keeper");
        return Stream.concat(machines, keeper).toList();
    }

    void onBackup(BackupVersion before, BackupVersion next) {
        backups.put(world.now(), next);
        world.story.require(
                before.session() != next.session() || next.round() >= before.round(),
                "the keeper's checkpoint goes back from round " + before.round() + " to " + next.round());
    }

    void onNewWorker(Command command) {
        started.put(command.computer.worker, command.started);
    }

    /** All workers return to a checkpoint. The run need not wait for a machine that is away, nor for a keeper that it cannot reach. */
    void onReturn(Server leader, long round) {
        world.story.tell(leader.command, Episode.RETURN_TO_CHECKPOINT, "of round " + round);
        long since = started.values().stream().reduce(leader.opened, Math::min);
        BackupVersion kept = backups.lowerEntry(since).getValue();
        boolean canFetch =
                world.isCalmSince(since) && leader.cluster.members().stream().anyMatch(Command::hasKeeper);
        world.story.require(
                !canFetch || kept.session() != leader.session() || round >= kept.round(),
                "the run goes back to round " + round + ", although the keeper has round " + kept.round());
    }

    /** The hub refuses to start over. */
    void onNoCheckpoint(Server leader) {
        BackupVersion kept = world.keeper.version();
        areAllCheckpointsLost = (kept.session() != leader.session() || kept.round() == 0)
                && world.computers.stream()
                        .allMatch(
                                each -> each.files.checkpoint(leader.session()).round() == 0);
    }

    boolean areAllCheckpointsLost() {
        return areAllCheckpointsLost;
    }

    /** {@code laconic stop} has ended without a warning, so its user may remove all machines. */
    void onSafeStop(Server leader) {
        BackupVersion kept = world.keeper.version();
        long round = kept.session() == leader.session() ? Math.max(0, kept.round()) : 0;
        world.story.require(
                !world.shape.hasKeeper() || world.shape.hasOwnData() || round >= leader.checkpointRound,
                "the stop says nothing, although the keeper has round " + round + ", and a machine has round "
                        + leader.checkpointRound);
    }
}
