package laconic.command.join;

import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import laconic.experiment.BadInputException;
import laconic.job.Attempts;
import laconic.job.code.Offer;
import laconic.report.terminal.ProgressLine;

/** Decides whether this machine may run shared code: by {@code --accept-code}, or by its user's answer. */
final class Consent {

    /** Null without the option. */
    private final String option;

    private final Consumer<String> notices;

    /** The hash that the user has agreed to on the terminal. */
    private Optional<String> agreed = Optional.empty();

    Consent(String option, Consumer<String> notices) {
        this.option = option;
        this.notices = notices;
    }

    /** @throws BadInputException without consent */
    void require(Offer offer) {
        String hash = offer.hash();
        if (CodeOptions.ANY.equals(option) || hash.equals(option) || agreed.equals(Optional.of(hash))) {
            return;
        }
        if (option != null) {
            throw new BadInputException("the shared code has the hash " + hash + ", and " + CodeOptions.ACCEPT
                    + " admits only " + option + "; laconic fetch gets the new code for a review, and runs nothing");
        }
        offer.lines().forEach(notices);
        if (!ProgressLine.onTerminal() || !isAgreedTo()) {
            throw new BadInputException("the shared code is not accepted, so nothing is fetched; add "
                    + CodeOptions.ACCEPT + " to run it, or " + CodeOptions.ACCEPT + "=" + hash
                    + " to run only this code; laconic fetch gets it for a review");
        }
        agreed = Optional.of(hash);
    }

    private static boolean isAgreedTo() {
        String answer = CompletableFuture.supplyAsync(
                        () -> System.console().readLine("Fetch these files, and run them with your rights? [y/N] "))
                .completeOnTimeout(null, Attempts.CONSENT.toNanos(), TimeUnit.NANOSECONDS)
                .join();
        return answer != null && answer.strip().toLowerCase(Locale.ROOT).matches("y|yes");
    }
}
