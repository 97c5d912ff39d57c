package laconic.simulator.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whole jobs in which the script does not start on some machines, until their users mend that. */
class BadSetUpTest {
    private static final String ERROR = "FileNotFoundError: data.txt";
    private static final long OPERATORS_STARTS = 3 * Clock.SECOND;
    private static final long MENDED = 45 * Clock.SECOND;
    private static final long FAULTS_END = 400 * Clock.SECOND;

    /** The story's lines from before the repair, and all of them. */
    private record Told(List<String> before, List<String> all) {}

    /** Runs the first job of three trainers that has such a shape. Each command is typed once, and after {@code mended} once more. */
    private static Told run(Predicate<Shape> fits, long mended, Consumer<World> spoil) {
        long seed = LongStream.iterate(1, each -> each + 1)
                .filter(each -> {
                    Shape shape = new World(each).shape;
                    return shape.members().max() == 3 && !shape.hasOwnData() && !shape.hasKeeper() && fits.test(shape);
                })
                .findFirst()
                .orElseThrow();
        StringBuilder before = new StringBuilder();
        WholeJob job = new WholeJob(seed, (world, operator) -> {
            spoil.accept(world);
            // The operator's own starts then find the commands running, and so do not repeat them at random.
            world.computers.forEach(each -> each.start((command, ending) -> {}));
            world.computers.forEach(each -> each.runDisk.hangUntil(OPERATORS_STARTS));
            world.clock.after(mended, () -> {
                before.append(world.story);
                world.computers.forEach(each -> each.scriptError = Optional.empty());
                world.computers.forEach(each -> operator.restart(each, 0));
            });
            world.clock.after(FAULTS_END, operator::onQuiet);
        });

        assertThat(job.violation()).as("%s", job.story()).isNull();
        return new Told(lines(before), lines(job.story()));
    }

    private static List<String> lines(Object story) {
        return story.toString().lines().map(line -> line.substring(10)).toList();
    }

    private static void spoil(World world, int... machines) {
        for (int machine : machines) {
            world.computers.get(machine).scriptError = Optional.of(ERROR);
        }
    }

    private static boolean isPlain(Shape shape) {
        return shape.hasFixedLeader()
                && !shape.hasIdleLeader()
                && !shape.members().grows();
    }

    private static boolean hasIdleFirst(Shape shape) {
        return shape.hasFixedLeader()
                && shape.hasIdleLeader()
                && !shape.members().grows();
    }

    private static List<String> exits(List<String> lines) {
        return lines.stream().filter(line -> line.contains(": exits with ")).toList();
    }

    private static void assertRefusedAloneAndThenFinished(Told told, String machine) {
        String refused = machine + ": exits with 2 " + ERROR;
        assertThat(exits(told.before)).containsExactly(refused);
        assertThat(told.before).noneMatch(line -> line.contains("hosts worker") || line.contains("was lost"));
        assertThat(exits(told.all))
                .containsOnlyOnce(refused)
                .anyMatch(line -> line.startsWith(machine + ": exits with 0"));
        assertThat(exits(told.all)).allMatch(line -> line.equals(refused) || line.contains("exits with 0"));
    }

    @Test
    void theOthersWaitWithTheirScriptsUntilTheMachineIsMended() {
        Told told = run(BadSetUpTest::isPlain, MENDED, world -> spoil(world, 1));

        assertRefusedAloneAndThenFinished(told, "b0");
        assertThat(told.all)
                .filteredOn(line -> line.startsWith("c0: starts its script"))
                .containsExactly("c0: starts its script for seat 2");
    }

    @Test
    void theMachineThatShouldGiveTheFirstAnswerIsRefusedLikeAnyOther() {
        Told told = run(BadSetUpTest::hasIdleFirst, MENDED, world -> spoil(world, 1));

        assertRefusedAloneAndThenFinished(told, "b0");
        assertThat(told.all)
                .filteredOn(line -> line.startsWith("d0: starts its script"))
                .hasSize(1);
    }

    /** One of the three is the leader. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void anyMachineOfAnElectionMayBeTheBadOne(int machine) {
        Told told = run(
                shape -> shape.addresses() == 3
                        && !shape.hasIdleLeader()
                        && !shape.members().grows(),
                MENDED,
                world -> spoil(world, machine));

        assertRefusedAloneAndThenFinished(told, Character.toString('a' + machine) + "0");
    }

    @Test
    void aContinuedRunGoesOnWhenItsBadMachineIsMended() {
        Told told = run(
                BadSetUpTest::isPlain,
                2 * MENDED,
                world -> world.clock.after(MENDED, () -> {
                    spoil(world, 1);
                    world.commands().forEach(each -> each.kill(false));
                    world.computers.forEach(each -> each.start((command, ending) -> {}));
                }));

        assertThat(exits(told.before)).containsExactly("b0: exits with 2 " + ERROR);
        assertThat(exits(told.all))
                .filteredOn(line -> line.contains("exits with 0"))
                .hasSize(3);
    }

    @Test
    void aRangeBeginsWithoutTheMachine() {
        Told told = run(
                shape -> shape.hasFixedLeader()
                        && !shape.hasIdleLeader()
                        && shape.members().grows(),
                MENDED,
                world -> spoil(world, 1));

        assertThat(exits(told.before)).containsExactly("b0: exits with 2 " + ERROR);
        assertThat(told.before).anyMatch(line -> line.startsWith("c0: hosts worker"));
        assertThat(told.all).anyMatch(line -> line.startsWith("b0: hosts worker"));
    }

    @Test
    void theOthersWaitNoLongerThanForAnyMissingMember() {
        long late = Shape.WAITS.members().toNanos() + MENDED;

        Told told = run(BadSetUpTest::isPlain, late, world -> spoil(world, 1));

        assertThat(told.before).contains("a0: error: only 2 of 3 machines came within 60 s");
        assertThat(exits(told.before)).hasSize(3);
    }

    @Test
    void theSameErrorOnAllMachinesEndsTheRun() {
        Told told = run(BadSetUpTest::hasIdleFirst, MENDED / 2, world -> spoil(world, 1, 2, 3));

        assertThat(told.before).contains("a0: error: all machines have the same error: " + ERROR);
        assertThat(exits(told.before)).hasSize(4).allMatch(line -> line.contains("exits with 2"));
    }

    @Test
    void differentErrorsOnAllMachinesLeaveTheFirstWaiting() {
        Told told = run(BadSetUpTest::hasIdleFirst, MENDED, world -> {
            spoil(world, 1, 2);
            world.computers.get(3).scriptError = Optional.of("ModuleNotFoundError: peft");
        });

        assertThat(exits(told.before)).hasSize(3).noneMatch(line -> line.startsWith("a0"));
    }

    @Test
    void aLeaderWithoutAStandbyEndsTheRunWithItsOwnError() {
        Told told = run(
                shape -> !shape.hasFixedLeader() && shape.addresses() == 1 && !shape.hasIdleLeader(),
                MENDED,
                world -> spoil(world, 0));

        assertThat(exits(told.before)).hasSize(3).allMatch(line -> line.contains("exits with 2"));
    }
}
