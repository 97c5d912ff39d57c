package laconic.research.batch;

import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.node.Measure;

/** Chooses the metric by which a sweep ranks its runs, and detects runs that cannot be compared. */
public final class Criterion {

    /** Keys that change the objective, so that gaps and losses are not comparable. */
    private static final Pattern OF_FUNCTION =
            Pattern.compile("problem(\\.(?!(batch|split|split-file|dirichlet-alpha|start)$).*)?");

    private static final RankingMetric TEST_LOSS = RankingMetric.of(new Measure("test_loss", false));

    private final RankingMetric requested;
    private final Experiment experiment;
    private final String changing;

    /**
     * @param requested the requested metric; null for the default
     * @param experiment any one of the sweep's experiments
     * @param compared the keys among whose values the best is chosen
     * @param tunes whether those keys are tuned, so that the sweep must choose a best run
     * @throws BadInputException if it would tune by the gaps of different functions
     */
    public Criterion(RankingMetric requested, Experiment experiment, Collection<String> compared, boolean tunes) {
        this.requested = requested;
        this.experiment = experiment;
        changing = experiment.hasScript()
                ? null
                : compared.stream()
                        .filter(OF_FUNCTION.asMatchPredicate())
                        .findFirst()
                        .orElse(null);
        if (tunes
                && changing != null
                && (requested != null ? requested.needsOneFunction() : measure() == null && !experiment.hasTestSet())) {
            throw new BadInputException(
                    "--tune " + changing
                            + " makes different functions, whose gaps cannot be compared: give problem.test and no --by, and the test set decides");
        }
    }

    private Measure measure() {
        return experiment.keep().best() != null
                ? experiment.keep().best()
                : experiment.stop().measure();
    }

    /** The requested metric; else the experiment's own measure; else a default that these runs have. */
    public RankingMetric of(List<RunOutcome> outcomes) {
        if (requested != null) {
            return requested;
        }
        boolean toGap = experiment.stop().gap() >= 0;
        if (measure() != null && (!toGap || changing != null)) {
            return RankingMetric.parse(measure().text());
        }
        Stream<RankingMetric> tests = changing == null ? Stream.of() : Stream.of(TEST_LOSS, RankingMetric.ACCURACY);
        return Stream.concat(tests, Stream.of(toGap ? RankingMetric.BITS : RankingMetric.GAP))
                .filter(by -> by.isCost() || outcomes.stream().anyMatch(each -> !Double.isNaN(each.of(by))))
                .findFirst()
                .orElse(RankingMetric.LOSS);
    }

    /** A warning about this ranking; null for none. */
    public String caution(RankingMetric by) {
        return changing != null && by.equals(RankingMetric.LOSS)
                ? changing
                        + " makes different functions, whose training losses say nothing of the better model; with problem.test the test set decides"
                : null;
    }

    /** Why this metric cannot rank the runs; null if it can. */
    public String obstacle(RankingMetric by) {
        return changing != null && by.needsOneFunction()
                ? "none is best: " + changing
                        + " makes different functions, whose gaps cannot be compared; with problem.test the test set decides"
                : null;
    }
}
