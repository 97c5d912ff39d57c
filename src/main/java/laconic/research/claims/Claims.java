package laconic.research.claims;

import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;
import laconic.experiment.BadInputException;

/** The catalogue of all claims of papers that Laconic tests by experiment. */
public final class Claims {

    public static final List<Claim> ALL = Stream.of(
                    Counterexample.claims(),
                    BiasedCompression.claims(),
                    ModelPreservation.claims(),
                    CorrelatedDownlinks.claims(),
                    AcceleratedBidirectional.claims(),
                    CompressedGossip.claims(),
                    GossipScale.claims(),
                    DeepGossip.claims(),
                    LostMessages.claims(),
                    LostWorkers.claims(),
                    MomentumFeedback.claims(),
                    LocalTraining.claims(),
                    GradientTracking.claims())
            .flatMap(List::stream)
            .toList();

    private Claims() {}

    /** What a check finds; a claim whose data is absent is skipped. */
    public static Finding check(Claim claim, Laboratory laboratory) throws InterruptedException {
        try {
            return claim.check().find(laboratory);
        } catch (Laboratory.MissingException e) {
            return Finding.skipped(e.getMessage());
        }
    }

    /**
     * Writes the experiments of a claim into the laboratory's directory, and does not run them.
     *
     * @return why there are none; null where they are written
     */
    public static String export(Claim claim, Laboratory laboratory) throws InterruptedException {
        try {
            claim.check().find(laboratory);
        } catch (Laboratory.MissingException e) {
            return e.getMessage();
        } catch (UncheckedIOException | BadInputException e) {
            throw e;
        } catch (RuntimeException e) { // The runs were cut short, so an error in evaluating them means nothing.
            if (!Files.isDirectory(laboratory.files())) {
                throw e;
            }
        }
        return Files.isDirectory(laboratory.files()) ? null : "it has no experiments";
    }
}
