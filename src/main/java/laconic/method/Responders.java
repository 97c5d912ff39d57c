package laconic.method;

/**
 * The workers whose uplinks count in a round, ascending, with the weights that make the gradient estimate unbiased.
 *
 * @param workers indices; may repeat where a method samples with replacement
 * @param weights for methods with memory: 1 under full participation, where the memory replaces a missing uplink; otherwise 1/(p_i r_i)
 *     with the sampling probability p_i and the tracked response rate r_i
 * @param inverseProbabilities for methods without memory: 1/(p_i r_i) in every case
 * @param members the workers over which the server averages, ascending
 * @param effectiveWorkers for workers that train at their own pace: all their steps in a second, divided by those of the fastest; else NaN
 */
public record Responders(
        int[] workers, double[] weights, double[] inverseProbabilities, int[] members, double effectiveWorkers) {

    public Responders(int[] workers, double[] weights, double[] inverseProbabilities, int[] members) {
        this(workers, weights, inverseProbabilities, members, Double.NaN);
    }

    public Responders withEffectiveWorkers(double count) {
        return new Responders(workers, weights, inverseProbabilities, members, count);
    }

    /** How many uplinks count. */
    public int count() {
        return workers.length;
    }
}
