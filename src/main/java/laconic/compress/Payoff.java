package laconic.compress;

/**
 * Computes whether compression pays on a link, by comparing the saved transfer time with the added computing time.
 *
 * <p>The dense message takes D/β seconds on a link of β bits per second, the compressed one B/β + w. The ratio of the two,
 * D / (B + w β), is 1 at the break-even bandwidth β* = (D − B)/w: below it the one with fewer bits is faster, above it the one
 * with less work. Latency and the gradient are the same on both sides and do not count.
 *
 * @param denseBits D, of the message without compression, &gt; 0
 * @param bits B, of the compressed message, &ge; 0; like the other two, it may be a mean over messages
 * @param workSeconds w, of encoding and decoding one message beyond what the dense one takes; below 0 where it takes less
 */
public record Payoff(double denseBits, double bits, double workSeconds) {

    public Payoff {
        if (!(denseBits > 0) || !(bits >= 0) || Double.isNaN(workSeconds)) {
            throw new IllegalArgumentException(
                    "denseBits = " + denseBits + ", bits = " + bits + ", workSeconds = " + workSeconds);
        }
    }

    /**
     * β* in bits per second. Compression pays below it, or above it if {@link #paysAbove}. It is 0 if compression never pays, and infinite
     * if it always does.
     */
    public double breakEvenBitsPerSecond() {
        double saved = denseBits - bits;
        if (saved <= 0 && workSeconds >= 0) {
            return 0;
        }
        return saved >= 0 && workSeconds <= 0 ? Double.POSITIVE_INFINITY : saved / workSeconds;
    }

    /** Whether more bits are sent for less work, which pays on fast links. */
    public boolean paysAbove() {
        return bits > denseBits && workSeconds < 0;
    }
}
