package laconic.simulator.job;

import java.util.Optional;
import java.util.SplittableRandom;
import laconic.job.CodeVersion;

/**
 * The project that machine 0 shares, in the jobs that have one. It checks the fifth invariant: no two versions of the code train together, and
 * none trains after its correction has.
 */
final class SharedProject {

    static final int FILES = 3;

    /** Its own stream, so that the other jobs keep their stories. */
    final Dice dice;

    final boolean isShared;
    final boolean installs;

    /** Some receptions last longer than any wait for a machine. */
    final int blocksPerFile;

    private final World world;
    private int version;
    private int newestTrained;
    private boolean hasForgotten;

    SharedProject(World world, long seed, boolean mayShare) {
        this.world = world;
        dice = new Dice(new SplittableRandom(31 * seed + 7));
        isShared = mayShare && dice.oneIn(3) && !world.shape.isInPods();
        installs = dice.oneIn(2);
        blocksPerFile = dice.oneIn(5) ? 60 : 3;
    }

    static int versionOf(CodeVersion code) {
        return Integer.parseInt(code.hash());
    }

    boolean isReceivedBy(Computer computer) {
        return isShared && computer.index > 0;
    }

    /** The code of a command that is typed on machine 0 now. */
    Optional<CodeVersion> typed() {
        return isShared
                ? Optional.of(new CodeVersion(Integer.toString(version), world.nextNumber(), true))
                : Optional.empty();
    }

    void edit() {
        world.story.tell("user", Episode.CORRECTION, "to version " + ++version);
    }

    /** A worker's message has reached the hub of this leader. */
    void onTraining(Command worker, Command leader) {
        if (!isShared) {
            return;
        }
        int running = worker.runningVersion;
        world.story.require(
                running == leader.runningVersion,
                worker + " trains with version " + running + " under " + leader + ", which has "
                        + leader.runningVersion);
        if (running > newestTrained) {
            newestTrained = running;
            world.story.tell(worker, Episode.CORRECTED_TRAINING, "with version " + running);
        }
    }

    /** A hub begins, or goes on with, the run. */
    void onPlacement(Command leader) {
        world.story.require(
                !isShared || leader.runningVersion >= newestTrained || hasForgotten,
                leader + " goes back to version " + leader.runningVersion + ", after version " + newestTrained
                        + " has trained");
    }

    /** The votes that knew of a correction may be gone. */
    void onLostDisk() {
        hasForgotten = true;
    }
}
