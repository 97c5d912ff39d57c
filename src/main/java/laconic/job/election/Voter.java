package laconic.job.election;

import java.util.function.Consumer;
import laconic.job.election.ElectionMessage.Heartbeat;

/** The part of an election that every machine has: it votes, stores the leader's entries, and notices the leader's silence. */
final class Voter {

    /** After a vote, the candidate gets this time for its first heartbeat. */
    private static final long VOTED_NANOS = 2 * Rules.HEARTBEAT_NANOS;

    /** A leader whose connection has closed gets this time, in which a live one is dialled again. */
    private static final long RECONNECT_NANOS = 2 * Rules.HEARTBEAT_NANOS;

    private final Rules rules;
    private final Consumer<Promise> disk;
    private Promise promise;
    private int leaderPlace = Participant.NO_PLACE;
    private long loyalUntil;
    private long resignedTerm;
    private boolean isForeign;

    Voter(Rules rules, Promise stored, Consumer<Promise> disk, long now) {
        this.rules = rules;
        this.disk = disk;
        promise = stored;
        loyalUntil = now;
    }

    Promise promise() {
        return promise;
    }

    /** The place of the present term's leader, even if that leader is silent. */
    int leaderPlace() {
        return leaderPlace;
    }

    boolean isLoyal(long now) {
        return now - loyalUntil < 0;
    }

    boolean isForeign() {
        return isForeign;
    }

    /** Returns whether the candidate gets this machine's vote. */
    boolean vote(long term, long now) {
        if (isLoyal(now) || term <= promise.term()) {
            return false;
        }
        store(new Promise(term, promise.entry()));
        leaderPlace = Participant.NO_PLACE;
        loyalUntil = now + VOTED_NANOS;
        return true;
    }

    void onHeartbeat(Heartbeat heartbeat, long now) {
        ReplicatedEntry held = promise.entry();
        isForeign |= held.content().length > 0 && !held.origin().equals(heartbeat.origin());
        if (isForeign || heartbeat.term() < promise.term() || heartbeat.term() == resignedTerm) {
            return;
        }
        if (heartbeat.entry() != null && replaces(heartbeat.entry().version(), held.version())) {
            store(new Promise(heartbeat.term(), heartbeat.entry()));
        } else if (heartbeat.term() > promise.term()) {
            store(new Promise(heartbeat.term(), held));
        }
        leaderPlace = heartbeat.place();
        loyalUntil = now + rules.silenceNanos();
    }

    private static boolean replaces(ReplicatedEntry.Version sent, ReplicatedEntry.Version held) {
        return !sent.hasTermOf(held) || sent.number() > held.number();
    }

    void onResignation(long term, long now) {
        if (term == promise.term()) {
            resignedTerm = term;
            leaderPlace = Participant.NO_PLACE;
            loyalUntil = now;
        }
    }

    void onDisconnected(int place, long now) {
        if (place == leaderPlace && isLoyal(now + RECONNECT_NANOS)) {
            loyalUntil = now + RECONNECT_NANOS;
        }
    }

    private void store(Promise next) {
        disk.accept(next);
        promise = next;
    }
}
