package laconic.simulator.job;

import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import laconic.job.BackupVersion;
import laconic.job.Keeper;
import laconic.job.KeeperStatus;
import laconic.job.RunCopy;

/** The real {@link Keeper} over a simulated volume. The keeper can be down, and then begins again with what the volume has. */
final class KeeperVolume {

    /** @param checkpoint {@link WorkerCheckpoint#NONE} for a site */
    record Stored(RunCopy copy, WorkerCheckpoint checkpoint) {
        BackupVersion version() {
            return HubState.versionOf(copy).withRound(checkpoint.round());
        }
    }

    /** The machines whose scripts' files have arrived. */
    final Set<String> files = new TreeSet<>();

    final Set<String> removed = new TreeSet<>();

    boolean hasResult;

    private final World world;
    private KeeperStatus status = KeeperStatus.UNFINISHED;
    private Optional<Stored> backup = Optional.empty();
    private Keeper keeper;
    private long downUntil;

    KeeperVolume(World world) {
        this.world = world;
        restart();
    }

    private void restart() {
        keeper = new Keeper(status, version(), world.now());
    }

    BackupVersion version() {
        return backup.map(Stored::version).orElse(BackupVersion.NONE);
    }

    Optional<Stored> backup() {
        return backup;
    }

    /** Empty while the keeper is down. */
    Optional<Keeper> running() {
        return Optional.of(keeper).filter(up -> world.now() >= downUntil);
    }

    void crash(long until) {
        downUntil = Math.max(downUntil, until);
        restart();
    }

    /** With another invitation an unfinished run goes on. */
    void reinstall() {
        status = KeeperStatus.UNFINISHED;
        restart();
    }

    void enter(KeeperStatus next) {
        status = next;
        keeper.onStored(next);
        if (next.state() == KeeperStatus.State.FINISHED) {
            world.story.tell("keeper", Episode.RESULT_AT_KEEPER, "");
            world.story.require(hasResult, "the keeper knows the run as finished, but lacks its result");
        } else {
            world.story.tell("keeper", next.text());
        }
    }

    boolean isStopped() {
        return status.state() == KeeperStatus.State.STOPPED;
    }

    boolean isFinished() {
        return status.state() == KeeperStatus.State.FINISHED;
    }

    void onArrived(Command from, Stored arrived) {
        Keeper.Verdict verdict = keeper.judge(arrived.version());
        if (verdict == Keeper.Verdict.REPLACES || verdict == Keeper.Verdict.DISPLACES) {
            world.story.tell(from, Episode.BACKUP, arrived.version().toString());
            world.progress.onBackup(version(), arrived.version());
            backup = Optional.of(arrived);
            keeper.onKept(version());
        }
    }
}
