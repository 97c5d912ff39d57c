package laconic.node;

/**
 * Which models of evaluated rounds are kept beside the last one.
 *
 * @param every those of every so many rounds; 0 for none
 * @param best the one with the best value; null for none
 */
public record ModelRetention(long every, Measure best) {

    public static final ModelRetention NOTHING = new ModelRetention(0, null);

    /** Whether the model of a round is a numbered one. */
    public boolean takes(long round) {
        return every > 0 && round > 0 && round % every == 0;
    }
}
