package laconic.node;

import java.util.function.Supplier;
import laconic.compress.coding.SavedState;

/** Decides when a hub stores a checkpoint or a log entry, as the run's durability policy says. */
public final class Checkpointer {

    private final Durable.Policy policy;
    private long checkpointRound;
    private long stateBytes;
    private long logBytes;

    public Checkpointer(Durable.Policy policy) {
        this.policy = policy;
    }

    public void onRestored(long rounds) {
        checkpointRound = rounds;
    }

    /** Stores a server's initial state. Its term must be durable before any worker learns it. */
    public void atStart(long rounds, Supplier<SavedState> state, Outbox out) {
        if (policy.keeps()) {
            write(rounds, state.get(), out);
        }
    }

    /** Logs a closed round before any worker learns of it. A log that has grown to the state's size is replaced by a checkpoint. */
    public void logRound(long rounds, Supplier<SavedState> entry, Supplier<SavedState> state, Outbox out) {
        if (policy.mode() != Durable.Mode.STRICT) {
            return;
        }
        SavedState saved = entry.get();
        logBytes += saved.length();
        if (logBytes < stateBytes) {
            out.persist(new Durable(false, rounds, saved));
        } else {
            write(rounds, state.get(), out);
        }
    }

    /** Stores a periodic checkpoint if one is due. Call it after the round's evaluation. */
    public void ifDue(long rounds, Supplier<SavedState> state, Outbox out) {
        if (isDue(rounds)) {
            write(rounds, state.get(), out);
        }
    }

    public boolean isDue(long rounds) {
        return losesRounds()
                && (rounds - checkpointRound >= policy.every()
                        || rounds > checkpointRound && policy.now().getAsBoolean());
    }

    /** For hubs whose state is small enough to replace a log entry. Call it before any node learns what follows. */
    public void ifStrict(long rounds, Supplier<SavedState> state, Outbox out) {
        if (policy.mode() == Durable.Mode.STRICT) {
            write(rounds, state.get(), out);
        }
    }

    /** For a server whose workers have left. Returns whether the state of this round is stored. A strict log has it already. */
    public boolean atEnd(long rounds, Supplier<SavedState> state, Outbox out) {
        if (losesRounds()) {
            out.persist(new Durable(true, rounds, state.get(), true));
        }
        return policy.keeps();
    }

    /** Whether a crash of the hub loses the rounds after the last checkpoint. */
    public boolean losesRounds() {
        return policy.mode() == Durable.Mode.RELAXED;
    }

    private void write(long rounds, SavedState state, Outbox out) {
        checkpointRound = rounds;
        stateBytes = state.length();
        logBytes = 0;
        out.persist(new Durable(true, rounds, state));
    }
}
