package laconic.simulator.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import laconic.job.MemberRange;
import laconic.job.Term;
import laconic.process.Timeouts;
import org.junit.jupiter.api.Test;

/** Whole jobs at moments that fewer than one seed in several hundred meets. */
class RareMomentsTest {

    private static final long FAULTS_END = 400 * Clock.SECOND;
    private static final long CUT = 28 * Clock.SECOND;

    /** Runs the first job in pods with common data that has this shape, with a fault just after an episode. */
    private static Story run(int addresses, boolean hasIdleLeader, Episode moment, BiConsumer<World, Operator> fault) {
        long seed = seeds(world -> world.shape.isInPods()
                        && world.shape.addresses() == addresses
                        && world.shape.hasIdleLeader() == hasIdleLeader)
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
        return job.story();
    }

    /** Of the jobs with common data that pass the test. */
    private static LongStream seeds(Predicate<World> fits) {
        return LongStream.iterate(1, each -> each + 1).filter(each -> {
            World world = new World(each);
            return !world.shape.hasOwnData() && fits.test(world);
        });
    }

    /** Cuts off the last of three workers, which serves no slice. The two others suffice, and restart so long after the cut. */
    private static void cutOffWhileOthersRestart(
            double cutSeconds, double restartSeconds, BiConsumer<Computer, Operator> restart) {
        seeds(world -> world.shape.members().equals(new MemberRange(2, 3))
                        && !world.shape.hasIdleLeader()
                        && !world.shape.hasFixedLeader()
                        && !world.scripts.layout.hosts().contains(2))
                .limit(3)
                .forEach(seed -> {
                    WholeJob job = new WholeJob(seed, (world, operator) -> {
                        BitSet last = new BitSet();
                        last.set(2);
                        world.clock.after(CUT, () -> world.network.cut(last, world.disturb(nanos(cutSeconds))));
                        world.clock.after(
                                CUT + nanos(restartSeconds),
                                () -> world.computers.subList(0, 2).forEach(each -> restart.accept(each, operator)));
                        world.clock.after(FAULTS_END, operator::onQuiet);
                    });

                    assertThat(job.violation()).as("%s", job.story()).isNull();
                });
    }

    private static long nanos(double seconds) {
        return (long) (seconds * Clock.SECOND);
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
    void noStepIsLostIfAMachineIsBackLongAfterTheOthersHaveReturnedToTheirCheckpoint() {
        cutOffWhileOthersRestart(70, 0, (computer, operator) -> {
            computer.running().orElseThrow().kill(false);
            operator.restart(computer, Clock.SECOND);
        });
    }

    /** The cluster would remove the silent worker's member after 15 s. */
    @Test
    void noStepIsLostIfTheOtherScriptsRestartBesideASilentWorker() {
        // The worker is heard long after the restart, just after it, or just before it.
        for (double seconds : new double[] {3, 5, 13, 13.8}) {
            cutOffWhileOthersRestart(
                    13.5,
                    seconds,
                    (computer, operator) ->
                            computer.running().orElseThrow().member.restart());
        }
    }

    @Test
    void aSignalPromisesNoTakeoverWhileLaconicStopEndsTheRun() {
        Story story = run(3, false, Episode.BACKUP, (world, operator) -> {
            Server leader = world.commands().stream()
                    .flatMap(each -> each.serving().stream())
                    .findFirst()
                    .orElseThrow();
            leader.term.accept(new Term.StopRequested(false, new CompletableFuture<>()));
            world.clock.after(Clock.MILLI, leader.command::signal);
        });

        assertThat(story.episodes()).doesNotContain(Episode.HANDOVER);
    }

    @Test
    void aRunDirectoryThatHangsHoldsUpAStopOnlyShortly() {
        run(1, false, Episode.BACKUP, (world, operator) -> {
            Command leader = first(world);
            leader.computer.runDisk.hangUntil(Long.MAX_VALUE);
            leader.signal();
            world.clock.after(
                    Timeouts.current().disk().multipliedBy(4).plusSeconds(30).toNanos(),
                    () -> world.story.require(!leader.mailbox.isOpen(), "the leader still waits"));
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
