package laconic.math;

/**
 * The source of a run's random numbers: each number is a function of purpose, node, round and index, independent of call order.
 *
 * <p>A choice has an address (purpose, node, round of the algorithm) and within it an index. A repeated call gives the same value, on every
 * node, so a repeated message carries the same bytes and a receiver rebuilds the index sets of a sparsifier without their being sent. The
 * default is {@link SeededRandomness}; golden tests pass published formulas.
 */
public interface Randomness {

    /**
     * The random choices at one address.
     *
     * @param purpose what they are for
     * @param node whose choice it is: worker or peer i is {@code i}, the server is {@code n}, the server's own choice
     *     for worker i is {@code n + 1 + i}
     * @param round the algorithm's round t, from -1 (a dense start) up
     */
    Draw draw(Purpose purpose, int node, long round);

    /** A coin that shows true with the given probability in [0, 1]; the server tosses it once a round. */
    boolean coin(Purpose purpose, long round, double probability);
}
