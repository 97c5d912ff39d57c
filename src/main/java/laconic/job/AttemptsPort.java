package laconic.job;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** All that {@link Attempts} have around them. A method that returns no future does not block. */
public interface AttemptsPort {

    /**
     * What one machine says about its code.
     *
     * @param code empty if it shares none
     * @param isStarting whether it leads a run that does not train yet
     */
    record Source(String address, Optional<CodeVersion> code, boolean leads, boolean isStarting) {}

    /** @param silence makes a sentence on why nobody has answered, from words such as " yet" */
    record Answers(List<Source> sources, UnaryOperator<String> silence) {}

    /**
     * @param isFinished whether the run has its result, so that no correction can follow
     * @param wasSignalled whether the process is ending
     */
    record Outcome(int exitCode, boolean isFinished, boolean wasSignalled) {}

    /** A reception has broken off, and another may succeed. */
    final class Interrupted extends Failure {
        public Interrupted(String reason) {
            super(Ending.unfinished(reason));
        }
    }

    Terminal terminal();

    /** Asks all machines that may lead. Fails if the run refuses this machine. */
    CompletableFuture<Answers> ask();

    /** Gets the source's list of files, and the user's consent. Writes nothing. */
    CompletableFuture<Void> review(Source source);

    /** Gets what this machine lacks of the reviewed files. What has arrived survives a failure, and a crash. */
    CompletableFuture<Void> receive(Source source);

    /** The bytes that have arrived so far. */
    long received();

    /** Changes while a review or a reception works, also on this machine's disk. */
    long activity();

    CompletableFuture<Void> install();

    /** Tells the run that this machine is on its way. */
    void announce();

    /** Tells the run why this machine will not come. Never fails. */
    CompletableFuture<Void> refuse(String reason);

    /** Runs one {@link Machine} to its end, with the received code if there is any. Fails if that machine cannot start. */
    CompletableFuture<Outcome> run();
}
