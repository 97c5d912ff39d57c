package laconic.script.choice;

/**
 * How the server of a run with automatic settings combines the updates.
 *
 * @param step the value of {@code method.step}
 */
public record ServerRule(boolean splits, double step) implements RoundRule {

    public static final ServerRule SPLIT = new ServerRule(true, 1);

    /**
     * The mean, times an outer rate. Adam divides by the size of a worker's own gradient, which is larger than the mean gradient, so averaging
     * shortens its steps. Stored runs do not have the number, so its formula cannot change.
     */
    public static ServerRule mean(int workers) {
        return new ServerRule(false, Math.min(1.5, 1 + workers / 8.0));
    }

    @Override
    public String method(String up, String down) {
        return "method { type = double-squeeze, residual-in-model = true, "
                + (splits ? "aggregation = split" : "step = " + step) + "\n         up " + up + "\n         down "
                + down + " }\n";
    }

    @Override
    public String explained(boolean ownPace) {
        return splits
                ? "the split rule"
                : "an outer rate " + (ownPace ? "that follows the workers' speeds" : "of " + step);
    }
}
