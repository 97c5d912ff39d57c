package laconic.node;

/**
 * Selects the evaluated models that are saved besides the final one: periodic ones, and the best.
 *
 * @param every the interval in rounds; 0 for none
 * @param best the metric that selects the best model; null for none
 */
public record ModelRetention(long every, Measure best) {

    public static final ModelRetention NOTHING = new ModelRetention(0, null);

    /** Whether this round's model is one of the periodic ones. */
    public boolean isPeriodic(long round) {
        return every > 0 && round > 0 && round % every == 0;
    }
}
