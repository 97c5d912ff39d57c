package laconic.node.slice;

import laconic.node.Timer;

/** Wraps the timers of a {@link SlicedNode} and its parts for their one host. The new number encodes the owner, the cause and the original number. */
record SliceTimers(int slices) {

    enum Owner {
        WORKER,
        SERVER,
        NODE
    }

    /** A timer as its owner has set it. {@code slice} is 0 for the node's own timers. */
    record Owned(Owner owner, int slice, Timer timer) {}

    private static final Timer.Cause[] CAUSES = Timer.Cause.values();

    Timer wrap(Owner owner, int slice, Timer timer) {
        long encoded = timer.number() * CAUSES.length + timer.cause().ordinal();
        return new Timer(Timer.Cause.STEP, encoded * owners() + owner.ordinal() * slices + slice);
    }

    Owned unwrap(Timer timer) {
        int owner = (int) Math.floorMod(timer.number(), owners());
        long encoded = Math.floorDiv(timer.number(), owners());
        Timer.Cause cause = CAUSES[(int) Math.floorMod(encoded, (long) CAUSES.length)];
        Timer inner = new Timer(cause, Math.floorDiv(encoded, (long) CAUSES.length));
        return new Owned(Owner.values()[owner / slices], owner % slices, inner);
    }

    /** The slices' workers, then their servers, then the node. */
    private long owners() {
        return 2L * slices + 1;
    }
}
