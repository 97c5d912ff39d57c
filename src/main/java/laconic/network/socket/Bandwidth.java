package laconic.network.socket;

/** The bits a second that a machine may send and receive, with the packets' headers; infinite for no limit. */
public record Bandwidth(double out, double in) {

    public static final Bandwidth UNLIMITED = new Bandwidth(Double.POSITIVE_INFINITY, Double.POSITIVE_INFINITY);

    public Bandwidth {
        if (!(out > 0 && in > 0)) {
            throw new IllegalArgumentException("a bandwidth must be above 0");
        }
    }

    public Bandwidth min(Bandwidth other) {
        return new Bandwidth(Math.min(out, other.out), Math.min(in, other.in));
    }

    public Bandwidth max(Bandwidth other) {
        return new Bandwidth(Math.max(out, other.out), Math.max(in, other.in));
    }
}
