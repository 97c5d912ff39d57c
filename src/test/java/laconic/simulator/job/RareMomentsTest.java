package laconic.simulator.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Whole jobs at moments that fewer than one seed in several hundred meets. */
class RareMomentsTest {

    private static final long FAULTS_END = 400 * Clock.SECOND;

    /** Runs the first job in pods with common data that has this shape, with a fault just after an episode. */
    private static void run(int addresses, boolean hasIdleLeader, Episode moment, BiConsumer<World, Operator> fault) {
        long seed = LongStream.iterate(1, each -> each + 1)
                .filter(each -> {
                    Shape shape = Shape.draw(new SplittableRandom(each));
                    return shape.isInPods()
                            && shape.addresses() == addresses
                            && !shape.hasOwnData()
                            && shape.hasIdleLeader() == hasIdleLeader;
                })
                .findFirst()
                .orElseThrow();
        WholeJob job = new WholeJob(seed, (world, operator) -> {
            CompletableFuture<Void> reached = new CompletableFuture<>();
            reached.thenRun(() -> world.clock.after(0, () -> fault.accept(world, operator)));
            world.story.listen(
                    episode -> Optional.of(episode).filter(moment::equals).ifPresent(any -> reached.complete(null)));
            world.clock.after(FAULTS_END, operator::onQuiet);
        });

        assertThat(job.violation()).as("%s", job.story()).isNull();
        assertThat(job.story().episodes()).contains(moment, Episode.RESULT_AT_KEEPER);
    }

    private static Command first(World world) {
        return world.computers.get(0).running().orElseThrow();
    }

    @Test
    void theAdviceIsTrueIfLaconicStopComesDuringTheStopOfASignal() {
        run(1, false, Episode.BACKUP, (world, operator) -> {
            first(world).signal();
            world.clock.after(20 * Clock.MILLI, operator::stop);
        });
    }

    @Test
    void aHubThatLosesAllWorkersDuringTheLastEvaluationWaitsForTheirModel() {
        run(1, true, Episode.LAST_STEP, (world, operator) -> {
            BitSet leader = new BitSet();
            leader.set(0);
            world.network.cut(leader, world.disturb(30 * Clock.SECOND));
        });
    }

    @Test
    void aMachineThatHasMissedTheEndFailsIfItsFilesCannotReachTheKeeper() {
        run(3, false, Episode.RESULT, (world, operator) -> {
            Computer late = world.computers.get(1);
            late.running().orElseThrow().kill(false);
            operator.restart(late, 30 * Clock.SECOND);
            world.clock.after(30 * Clock.SECOND, () -> late.running().orElseThrow().cannotSendFiles = true);
        });
    }
}
