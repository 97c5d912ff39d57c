package laconic;

/** Says how many seeds a costly search takes. */
public final class Seeds {

    private Seeds() {}

    /** A quarter of the full number. With {@code ALL_SEEDS=1}, as under {@code .ci/run --all}, it is the full number. {@code -Dseeds=N} overrides both. */
    public static int of(int full) {
        return of(Math.ceilDiv(full, 4), full);
    }

    /** For a search that needs more than a quarter of its seeds to meet each kind of case. */
    public static int of(int few, int full) {
        return Integer.getInteger("seeds", "1".equals(System.getenv("ALL_SEEDS")) ? full : few);
    }
}
