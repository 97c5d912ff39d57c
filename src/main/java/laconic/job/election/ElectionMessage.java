package laconic.job.election;

import laconic.node.DismissalCause;

/** What machines say in an election. Only a machine with an open port asks, so the others need not reach each other. */
public sealed interface ElectionMessage {

    /** From a standby or a leader to all machines. */
    sealed interface Request extends ElectionMessage {}

    /** To the machine that has asked. */
    sealed interface Answer extends ElectionMessage {
        Participant from();
    }

    /** Asks who has lost the leader. It changes nothing, so a standby with a bad link disturbs nobody. This is Raft's pre-vote. */
    record PreVoteRequest() implements Request {}

    /** @param promise with an entry that lacks its content */
    record PreVote(Participant from, Promise promise) implements Answer {}

    record VoteRequest(long term) implements Request {}

    /** The vote brings the voter's entry along, so a candidate with an old or empty disk can win. */
    record Vote(Participant from, Promise promise) implements Answer {}

    /**
     * The leader's heartbeat.
     *
     * @param entry null unless the receiver may lack the newest entry
     */
    record Heartbeat(long term, int place, String origin, ReplicatedEntry entry) implements Request {}

    record Acknowledgement(Participant from, long term, ReplicatedEntry.Version stored) implements Answer {}

    /** The leader of this term has stopped leading, so nobody needs to wait for a time-out. */
    record Resignation(long term) implements Request {}

    /** The progress line of this term's leader, for the other machines' terminals. */
    record Progress(long term, String line) implements Request {}

    /** The leader of this term ends all commands. */
    record Dismissal(long term, int exitCode, String reason, DismissalCause cause) implements Request {}
}
