package laconic.job;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import laconic.job.election.Standing;
import laconic.store.RunRecord;

/** Has the voters commit the copies of the run that one {@link Term} proposes. A fixed leader needs no voters. */
final class Proposals {
    private final Steps steps;
    private final Job job;
    private final long term;
    private final Consumer<Voting.Event> voting;
    private final Runnable onRefusal;

    private RunCopy copy;
    private boolean isMovable;
    private boolean hasProposedEnd;
    private boolean hasYielded;

    /** @param onRefusal runs if the voters do not commit a copy, because this machine no longer leads */
    Proposals(Steps steps, Job job, Standing elected, Consumer<Voting.Event> voting, Runnable onRefusal) {
        this.steps = steps;
        this.job = job;
        this.voting = voting;
        this.onRefusal = onRefusal;
        term = elected.term();
        copy = RunCopy.of(elected.entry());
        isMovable = elected.entry().isMovable();
    }

    /** The newest copy that this leader has proposed. */
    RunCopy copy() {
        return copy;
    }

    /** Goes on from the copy that the {@link Succession} has found. */
    void adopt(RunCopy found) {
        copy = found;
    }

    /** As in {@link Term.Assembled}. */
    boolean isMovable() {
        return isMovable;
    }

    void setMovable(boolean whether) {
        isMovable = whether;
    }

    /** No later copy is committed. */
    void onYield() {
        hasYielded = true;
    }

    /** Completes with whether every successor will begin with this copy, or with a later one. */
    CompletableFuture<Boolean> commit(RunCopy next) {
        if (hasYielded || hasProposedEnd) {
            return Steps.done(false);
        }
        copy = next;
        if (job.hasFixedLeader()) {
            return Steps.done(true);
        }
        CompletableFuture<Boolean> isCommitted =
                steps.ask(voting, answer -> new Voting.Commit(term, next.bytes(), isMovable, answer));
        steps.supervise(isCommitted.thenAccept(leads -> {
            if (!leads) {
                onRefusal.run();
            }
        }));
        return isCommitted;
    }

    /** As {@link Term.Stored}. */
    CompletableFuture<Boolean> commitState(byte[] server) {
        boolean isNews = isMovable || !copy.hasBegun() || copy.hasEnded();
        return isNews ? commit(copy.with(RunRecord.State.BEGUN, 0, server)) : Steps.done(true);
    }

    /** A hub that is slow to stop must not replace the run's end by a state of its own. */
    CompletableFuture<Boolean> commitEnd(RunCopy last) {
        CompletableFuture<Boolean> isCommitted = commit(last);
        hasProposedEnd = true;
        return isCommitted;
    }

    /** As {@link Term.Confirm}. */
    CompletableFuture<Boolean> confirm(Standing standing) {
        return hasProposedEnd ? Steps.done(standing.leadsIn(term)) : commit(copy);
    }
}
