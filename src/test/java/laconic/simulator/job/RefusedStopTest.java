package laconic.simulator.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.LongStream;
import laconic.job.Term;
import org.junit.jupiter.api.Test;

/** Whole jobs in which the owner types {@code laconic stop} while state folders are full. */
class RefusedStopTest {
    private static final long REQUEST = 28 * Clock.SECOND;
    private static final long FULL = 40 * Clock.SECOND;
    private static final long FAULTS_END = 600 * Clock.SECOND;

    private final CompletableFuture<Term.Stopped> answer = new CompletableFuture<>();

    /** Runs the first job of three machines with a fixed leader. Returns whether it has finished without a return to a checkpoint. */
    private boolean run(boolean hasOwnData, boolean isForced, Function<List<Computer>, List<Computer>> victims) {
        long seed = LongStream.iterate(1, each -> each + 1)
                .filter(each -> {
                    Shape shape = new World(each).shape;
                    return shape.machines() == 3 && shape.hasFixedLeader() && shape.hasOwnData() == hasOwnData;
                })
                .findFirst()
                .orElseThrow();
        WholeJob job = new WholeJob(seed, (world, operator) -> {
            world.clock.after(REQUEST, () -> {
                long until = world.disturb(FULL);
                victims.apply(world.computers).forEach(each -> each.stateDisk.fillUntil(until));
                world.commands()
                        .forEach(each -> each.serving()
                                .ifPresent(leader -> leader.term.accept(new Term.StopRequested(isForced, answer))));
            });
            world.clock.after(FAULTS_END, operator::onQuiet);
        });

        assertThat(job.violation()).as("%s", job.story()).isNull();
        return !job.story().episodes().contains(Episode.RETURN_TO_CHECKPOINT);
    }

    private static List<Computer> last(List<Computer> all) {
        return List.of(all.getLast());
    }

    @Test
    void theRunTrainsOnIfAllDisksAreFull() {
        assertThat(run(false, false, all -> all)).isTrue();
        assertThat(answer.join().result()).isEqualTo(Term.Stopped.Result.REFUSED);
        assertThat(answer.join().sentence()).contains("No space left on device", "--force");
    }

    @Test
    void theRunTrainsOnIfOneSiteCannotSaveItsState() {
        assertThat(run(true, false, RefusedStopTest::last)).isTrue();
        assertThat(answer.join().result()).isEqualTo(Term.Stopped.Result.REFUSED);
    }

    @Test
    void withCommonDataTheOtherMachinesCheckpointsSuffice() {
        assertThat(run(false, false, RefusedStopTest::last)).isFalse();
        assertThat(answer.join().sentence()).containsPattern("it will go on from step [1-9]");
    }

    @Test
    void aForcedStopEndsTheRunAndNamesTheLoss() {
        assertThat(run(false, true, all -> all)).isFalse();
        assertThat(answer.join().result()).isEqualTo(Term.Stopped.Result.STOPPED);
        assertThat(answer.join().sentence()).contains("are lost");
    }
}
