package laconic.command.join;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import laconic.command.option.Subcommand;
import laconic.job.Attempts;
import laconic.job.AttemptsPort;
import laconic.job.code.LocalAttempts;
import laconic.job.code.Offer;
import laconic.network.ClusterException;
import laconic.process.ExitCodes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code laconic fetch}: gets a run's shared code for a site that reviews it before {@code --accept-code=HASH}. */
@Command(
        name = "fetch",
        description =
                "Writes a run's shared code into this folder, and prints its hash. It runs none of that code. With --model it writes the newest model.")
public final class FetchCommand extends Subcommand {

    @Mixin
    private RunOptions options;

    @Option(
            names = "--model",
            arity = "0..1",
            fallbackValue = "",
            paramLabel = "FILE",
            description =
                    "Writes the run's newest common model in place of the code, by default to model-step-N.safetensors. The training goes on.")
    private String model;

    @Override
    public Integer call() throws ClusterException, IOException, InterruptedException {
        if (model != null) {
            return new ModelFetch(Path.of(model), out(), err()).from(options.caller());
        }
        return LocalAttempts.run(
                new LocalAttempts.Request(
                        Attempts.Code.FOR_REVIEW,
                        false,
                        List.of(),
                        Optional.of(options.caller()),
                        "",
                        anyOffer -> {},
                        err()),
                (offer, python) -> report(offer.orElseThrow()));
    }

    private AttemptsPort.Outcome report(Offer offer) {
        offer.lines().forEach(out()::println);
        out().println("the files are in this folder; after your review, add " + CodeOptions.ACCEPT + "=" + offer.hash()
                + " to laconic join");
        return new AttemptsPort.Outcome(ExitCodes.DONE, true, false);
    }
}
