package laconic.command.join;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import laconic.actor.member.MemberConfig;
import laconic.experiment.BadInputException;
import laconic.job.code.CodeSource;
import laconic.job.code.CodeSource.Found;
import laconic.job.code.Offer;
import laconic.job.code.ProjectFolder;
import laconic.job.setup.JoinMembers;
import laconic.network.ClusterException;
import laconic.process.ExitCodes;

/** A {@code laconic join} that names no script: fetches the shared code, trains with it, and after a stop or an error waits for a correction. */
record ReceivingJoin(CodeSource source, Consent consent, ChildJoin child, Consumer<String> notices) {

    private static final int FETCHES_MAX = 3;

    /**
     * Returns the exit code. It is empty if the run shares no code, and the command has not asked for any.
     *
     * @param expectsCode false for a command that may mean the built-in experiment
     */
    OptionalInt run(boolean expectsCode) throws ClusterException, IOException, InterruptedException {
        MemberConfig waits = JoinMembers.ofEnvironment();
        Found found =
                source.await(each -> each.offer().isPresent() || each.leads() || !expectsCode, waits.joinTimeout());
        if (found.offer().isEmpty() && !expectsCode) {
            return OptionalInt.empty();
        }
        while (true) {
            Offer offer = fetch(found, waits.joinTimeout());
            int code = child.run(Optional.of(offer));
            if (code == ExitCodes.DONE || child.isSignalled()) {
                return OptionalInt.of(code);
            }
            Optional<Found> next = awaitCorrection(offer, waits.recovery().serverTimeout());
            if (next.isEmpty()) {
                return OptionalInt.of(code);
            }
            found = next.get();
        }
    }

    static Offer offerOf(Found found) {
        return found.offer()
                .orElseThrow(
                        () -> new BadInputException(
                                "the machine at " + found.address()
                                        + " shares no code; add --share-code there, before the script's name, and copy the line that it then prints"));
    }

    /** Asks again if the sharing machine is lost meanwhile. */
    private Offer fetch(Found first, Duration timeout) throws ClusterException, InterruptedException {
        ProjectFolder folder = new ProjectFolder(Path.of("").toAbsolutePath());
        Found found = first;
        for (int attempt = 1; true; attempt++) {
            Offer offer = offerOf(found);
            ProjectFolder.Plan plan = folder.plan(offer.project());
            plan.changes().forEach(notices);
            consent.require(offer);
            try {
                source.fetch(found, folder, plan);
                notices.accept(
                        "this machine has the code with the hash " + offer.hash() + ", and runs " + offer.command());
                return offer;
            } catch (IOException e) {
                String reason = "the code has not arrived from " + found.address() + ": " + e.getMessage();
                if (attempt == FETCHES_MAX) {
                    throw ClusterException.notFinished(reason);
                }
                notices.accept(reason + "; retrying");
            }
            found = source.await(each -> each.offer().isPresent() || each.leads(), timeout);
        }
    }

    /** Empty if the run goes on without this machine, or if nobody types its command again. */
    private Optional<Found> awaitCorrection(Offer last, Duration timeout) throws InterruptedException {
        String waiting = "waiting up to " + timeout.toSeconds()
                + " s (LACONIC_SERVER_TIMEOUT) until the command with --share-code is typed again; Ctrl-C ends the wait";
        try {
            Found next = source.await(
                    each -> each.offer().isPresent() && (each.leads() || each.isOrigin() || !isSame(each, last)),
                    timeout,
                    obstacle -> waiting);
            if (!isSame(next, last)) {
                return Optional.of(next);
            }
            notices.accept("the run goes on without this machine; this command joins it again");
        } catch (ClusterException e) {
            notices.accept("no corrected code comes: " + e.getMessage());
        }
        return Optional.empty();
    }

    private static boolean isSame(Found found, Offer last) {
        return found.offer().filter(each -> each.start().equals(last.start())).isPresent();
    }
}
