package laconic.experiment;

/** The key {@code method.aggregation}: how the server or the peers combine the workers' updates after local steps. */
public final class AggregationConfig {

    /** The values of the key. */
    enum Rule {
        MEAN,
        SPLIT,
        /** Stands only until the problem is known. */
        AUTO
    }

    /** It has no default, so that the text of a stored run that omits it stays the same. */
    static final Key<Rule> KEY = Key.optional(
            "aggregation",
            Kind.choice(Rule.class),
            "of the updates after local steps; split: their mean in steep directions, else their sum; auto: split for a script with"
                    + " pace=\"own\"; default mean");

    /** How an experiment's text with the automatic settings names the split rule. */
    public static final String SPLIT_LINE = "method.aggregation = split\n";

    private AggregationConfig() {}

    /** @param method the section {@code method} */
    static Rule of(Settings method) {
        return method.getOr(KEY, Rule.MEAN);
    }

    public static boolean splits(Experiment experiment) {
        return of(experiment.method().settings()) == Rule.SPLIT;
    }

    /** Whether the method could split, and takes the mean only because no rule is named. */
    public static boolean isLeftOut(Experiment experiment) {
        Settings method = experiment.method().settings();
        return method.has(KEY)
                && method.get(KEY) == null
                && !experiment.isAutomatic()
                && !experiment.gossips()
                && experiment.preset().isEmpty();
    }

    /** Replaces {@code auto}. */
    public static Experiment resolved(Experiment experiment, boolean ownPace) {
        Part<MethodMaker> method = experiment.method();
        if (of(method.settings()) != Rule.AUTO) {
            return experiment;
        }
        Settings chosen = ownPace
                ? method.settings().with(KEY, Rule.SPLIT, "the script has pace=\"own\" or data=\"own\"")
                : method.settings().with(KEY, null, null);
        return experiment.with(experiment.settings().with(ExperimentKeys.METHOD, method.with(chosen), null));
    }

    static void check(Settings experiment, boolean gossips, boolean hasFragments) {
        Settings method = experiment.get(ExperimentKeys.METHOD).settings();
        if (of(method) == Rule.SPLIT && experiment.get(ExperimentKeys.LOCAL) == null) {
            throw method.place(KEY)
                    .refuse("= split needs local steps, such as local.steps = 8: it adds up steps, not gradients");
        }
        if (of(method) != Rule.MEAN && gossips && !hasFragments) {
            throw method.place(KEY)
                    .refuse("needs fragments in gossip, such as fragments = 8, and a script's training loop");
        }
    }
}
