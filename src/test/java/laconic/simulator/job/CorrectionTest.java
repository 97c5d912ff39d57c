package laconic.simulator.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A moment of a correction that the search seldom draws. */
class CorrectionTest {

    private static boolean fits(World world) {
        Shape shape = world.shape;
        return world.project.isShared
                && world.project.blocksPerFile < 10
                && !world.project.installs
                && shape.machines() == 3
                && shape.addresses() == 3
                && !shape.hasIdleLeader()
                && !shape.hasOwnData()
                && !shape.hasKeeper();
    }

    private static void kill(Computer computer) {
        computer.receiving().ifPresent(Receiver::kill);
        computer.running().ifPresent(command -> command.kill(false));
    }

    /** The third machine is cut off during the correction. When it returns, only its old code is on offer. */
    @Test
    void aStandbyThatHasMissedACorrectionDoesNotLead() {
        World world = LongStream.iterate(1, seed -> seed + 1)
                .mapToObj(seed -> new World(seed, true))
                .filter(CorrectionTest::fits)
                .findFirst()
                .orElseThrow();
        Computer origin = world.computers.get(0);
        Computer second = world.computers.get(1);
        WholeJob job = new WholeJob(world, (_, operator) -> {
            world.clock.after(25 * Clock.SECOND, () -> {
                BitSet third = new BitSet();
                third.set(2);
                world.network.cut(third, world.disturb(75 * Clock.SECOND));
                world.project.edit();
                kill(origin);
                kill(second);
                operator.restart(origin, Clock.SECOND);
                operator.restart(second, Clock.SECOND);
            });
            world.clock.after(99 * Clock.SECOND, () -> {
                kill(origin);
                kill(second);
                operator.restart(second, Clock.SECOND);
            });
            world.clock.after(300 * Clock.SECOND, operator::onQuiet);
        });

        assertThat(job.violation()).as("%s", job.story()).isNull();
        assertThat(job.story().toString())
                .containsSubsequence("CORRECTED_TRAINING", "has missed a correction of the code", "FINISH");
    }
}
