package laconic.simulator.job;

import java.util.function.BiConsumer;

/**
 * One seeded job from its commands to its result: the real state machines, election, hub, dealer, workers' nodes and keeper, in virtual time.
 * {@link Faults} come first. The {@link Operator} must then be able to finish the run.
 */
public final class WholeJob {

    private final World world;

    /** Runs the job. */
    public WholeJob(long seed) {
        this(new World(seed, true), (world, operator) -> new Faults(world, operator).draw());
    }

    /** @param faults must tell the operator when they are over */
    WholeJob(long seed, BiConsumer<World, Operator> faults) {
        this(new World(seed), faults);
    }

    WholeJob(World world, BiConsumer<World, Operator> faults) {
        this.world = world;
        Operator operator = new Operator(world);
        operator.startAll();
        faults.accept(world, operator);
        try {
            world.clock.runUntil(() -> operator.isOver() || violation() != null);
        } catch (RuntimeException | AssertionError e) {
            world.story.violate("a node has thrown", e);
        }
    }

    /** Null if all is well. */
    public String violation() {
        return world.story.violation();
    }

    Story story() {
        return world.story;
    }
}
