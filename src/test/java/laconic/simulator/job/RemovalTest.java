package laconic.simulator.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import laconic.job.RunCopy;
import laconic.job.Term;
import laconic.process.Timeouts;
import org.junit.jupiter.api.Test;

/** Whole jobs in which the owner types {@code laconic remove}. */
class RemovalTest {
    private static final String NAME = "lima";
    private static final long REQUEST = 28 * Clock.SECOND;
    private static final long FAULTS_END = 400 * Clock.SECOND;

    private final CompletableFuture<Boolean> isStored = new CompletableFuture<>();

    /** Runs the first job of three machines that has such a shape. The leader gets the request just after {@code before}. */
    private void run(Predicate<Shape> fits, BiConsumer<World, Command> before) {
        long seed = LongStream.iterate(1, each -> each + 1)
                .filter(each -> {
                    Shape shape = new World(each).shape;
                    return shape.machines() == 3 && !shape.hasOwnData() && fits.test(shape);
                })
                .findFirst()
                .orElseThrow();
        WholeJob job = new WholeJob(seed, (world, operator) -> {
            world.clock.after(REQUEST, () -> {
                Server leader = leader(world);
                before.accept(world, leader.command);
                leader.term.accept(new Term.RemovalRequested(NAME, isStored));
            });
            world.clock.after(FAULTS_END, operator::onQuiet);
        });

        assertThat(job.violation()).as("%s", job.story()).isNull();
    }

    private static Server leader(World world) {
        return world.commands().stream()
                .flatMap(each -> each.serving().stream())
                .findFirst()
                .orElseThrow();
    }

    private static boolean hasStandbys(Shape shape) {
        return shape.addresses() == 3 && !shape.hasKeeper();
    }

    private static long disksWithRemoval(World world) {
        return world.computers.stream()
                .filter(each -> RunCopy.of(each.files.promise.entry()).removed().contains(NAME))
                .count();
    }

    @Test
    void aMajorityStoresARemovalBeforeItIsConfirmedAndTheSuccessorKeepsIt() {
        CompletableFuture<Long> disks = new CompletableFuture<>();
        CompletableFuture<List<String>> atTakeover = new CompletableFuture<>();
        List<Computer> computers = new ArrayList<>();

        run(
                RemovalTest::hasStandbys,
                (world, leader) -> isStored.thenRun(() -> {
                    disks.complete(disksWithRemoval(world));
                    computers.addAll(world.computers);
                    world.clock.after(0, () -> leader.kill(true));
                    world.story.listen(episode -> {
                        if (episode == Episode.TAKEOVER) {
                            atTakeover.complete(leader(world).command.removed);
                        }
                    });
                }));

        assertThat(isStored).isCompletedWithValue(true);
        assertThat(disks).isCompletedWithValueMatching(count -> count >= 2);
        assertThat(atTakeover).isCompletedWithValue(List.of(NAME));
        assertThat(computers)
                .map(each -> RunCopy.of(each.files.promise.entry()))
                .filteredOn(copy -> copy.state().isOver())
                .isNotEmpty()
                .allSatisfy(copy -> assertThat(copy.removed()).containsExactly(NAME));
    }

    @Test
    void withAKeeperARemovalOutlivesAllMachinesAndTheirDisks() {
        CompletableFuture<List<String>> afterwards = new CompletableFuture<>();

        run(
                Shape::hasKeeper,
                (world, leader) -> isStored.thenRun(() -> world.clock.after(0, () -> {
                    for (Computer each : world.computers) {
                        each.running().ifPresent(command -> command.kill(true));
                        each.replaceDisks();
                    }
                    world.story.listen(episode -> {
                        if (episode == Episode.LAST_STEP) {
                            afterwards.complete(leader(world).command.removed);
                        }
                    });
                })));

        assertThat(isStored).isCompletedWithValue(true);
        assertThat(afterwards).isCompletedWithValue(List.of(NAME));
    }

    @Test
    void whileTheKeeperIsDownNoRemovalIsConfirmed() {
        run(Shape::hasKeeper, (world, leader) -> world.keeper.crash(world.disturb(10 * Clock.SECOND)));

        assertThat(isStored).isCompletedWithValue(false);
    }

    @Test
    void aLeaderThatIsCutOffConfirmsNoRemoval() {
        run(RemovalTest::hasStandbys, (world, leader) -> {
            BitSet alone = new BitSet();
            alone.set(leader.computer.index);
            world.network.cut(alone, world.disturb(60 * Clock.SECOND));
        });

        assertThat(isStored).isCompletedWithValue(false);
    }

    @Test
    void aFixedLeaderConfirmsARemoval() {
        run(Shape::hasFixedLeader, (world, leader) -> {});

        assertThat(isStored).isCompletedWithValue(true);
    }

    @Test
    void aFixedLeaderWhoseDiskHangsConfirmsNoRemoval() {
        long hang = Timeouts.current().disk().plusSeconds(5).toNanos();

        run(Shape::hasFixedLeader, (world, leader) -> leader.computer.runDisk.hangUntil(world.disturb(hang)));

        assertThat(isStored).isCompletedWithValue(false);
    }
}
