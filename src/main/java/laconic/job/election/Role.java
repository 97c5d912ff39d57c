package laconic.job.election;

import java.util.Set;

/** What a machine is in a run with an invitation. {@link Election} makes the transitions that {@link #to} lists. */
public enum Role {
    /** It votes and stores the run's state, but has none of the invitation's addresses, or has lost its address. */
    FOLLOWER,
    /** It follows a leader, or asks whether the others have lost theirs. */
    STANDBY,
    /** It asks for the votes of a new term. */
    CANDIDATE,
    /** It has the votes, and waits until its first entry is committed. */
    ELECTED,
    /** It runs the server. */
    LEADER,
    /** It was told to leave. It still votes, but never leads again. */
    LEAVING;

    Role to(Role next) {
        Set<Role> allowed = switch (this) {
            case FOLLOWER -> Set.of(STANDBY, LEAVING);
            case STANDBY -> Set.of(CANDIDATE, FOLLOWER, LEAVING);
            case CANDIDATE -> Set.of(ELECTED, STANDBY, FOLLOWER, LEAVING);
            case ELECTED -> Set.of(LEADER, STANDBY, FOLLOWER, LEAVING);
            case LEADER -> Set.of(STANDBY, FOLLOWER, LEAVING);
            case LEAVING -> Set.of(LEAVING);
        };
        if (!allowed.contains(next)) {
            throw new IllegalStateException("a machine cannot go from " + this + " to " + next);
        }
        return next;
    }
}
