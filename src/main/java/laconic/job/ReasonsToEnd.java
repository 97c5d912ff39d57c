package laconic.job;

import java.util.Optional;
import laconic.node.DismissalCause;
import laconic.store.RunRecord;

/** Collects the reasons to end that reach a {@link Machine}, and decides with which of them its command exits. */
final class ReasonsToEnd {

    /** The first reason to end. A leader's term goes on in spite of it. */
    private Optional<Ending> dismissal = Optional.empty();

    /** The leader's own words on a finished run. The election's entry comes sooner, but has only the exit code. */
    private Optional<Ending> verdict = Optional.empty();

    private Optional<Ending> workersEnd = Optional.empty();
    private Optional<Ending> termEnd = Optional.empty();
    private boolean isSignalled;

    void onDismissal(Ending why) {
        dismissal = dismissal.or(() -> Optional.of(why));
    }

    /** The leader or the keeper says how the run has ended. */
    void onVerdict(Ending why) {
        verdict = verdict.or(() -> Optional.of(why).filter(Ending::isFinished));
    }

    void onWorkersEnded(Ending why) {
        workersEnd = Optional.of(why);
    }

    void onTermEnded(Ending why) {
        termEnd = Optional.of(why);
    }

    void onSignal() {
        isSignalled = true;
    }

    Optional<Ending> dismissal() {
        return dismissal;
    }

    boolean isSignalled() {
        return isSignalled;
    }

    boolean hasTermEnded() {
        return termEnd.isPresent();
    }

    /** Whether a signal is the only reason, so that the run may go on without this machine. */
    boolean isDeparture() {
        return isSignalled && termEnd.isEmpty() && dismissal.isEmpty();
    }

    /** A leader has told its user why the run has ended. */
    Ending result() {
        if (termEnd.isPresent() || isSignalled) {
            return termEnd.orElse(Ending.unfinished("")).withoutReason();
        }
        Ending own = workersEnd.or(() -> dismissal).orElseThrow();
        return own.isFinished() ? verdict.orElse(own) : own;
    }

    /** A machine may be told that the run has finished, and yet have missed that entry. */
    RunCopy lastCopy(RunCopy known) {
        Ending result = result();
        return result.cause() == DismissalCause.FINISHED && !known.state().isOver()
                ? known.with(RunRecord.State.FINISHED, result.exitCode(), known.server())
                : known;
    }
}
