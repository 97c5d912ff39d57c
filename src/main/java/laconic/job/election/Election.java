package laconic.job.election;

import java.util.Optional;
import laconic.job.election.ElectionMessage.Acknowledgement;
import laconic.job.election.ElectionMessage.Answer;
import laconic.job.election.ElectionMessage.Heartbeat;
import laconic.job.election.ElectionMessage.PreVote;
import laconic.job.election.ElectionMessage.PreVoteRequest;
import laconic.job.election.ElectionMessage.Request;
import laconic.job.election.ElectionMessage.Resignation;
import laconic.job.election.ElectionMessage.Vote;
import laconic.job.election.ElectionMessage.VoteRequest;

/**
 * One machine's part in choosing the leader, and in storing the leader's state. It has no thread, clock or disk: its host calls one method
 * at a time, and carries out the {@link Effects}. Messages may be lost, repeated and reordered.
 *
 * <p>A leader acts on a state only after that state is committed. A leader that was replaced can commit nothing, whatever its clock says.
 */
public final class Election {

    /** The host must not call the election from these methods. */
    public interface Effects {

        /** Sends to all machines that are connected, and to this one. */
        void broadcast(Request request);

        void send(String machine, ElectionMessage message);

        /** No answer may leave before the promise is on the disk, and no request before its term is. */
        void store(Promise promise);
    }

    private static final long PRE_VOTE_NANOS = Rules.HEARTBEAT_NANOS / 2;

    /** A standby leaves this time to each standby before it. A pre-vote counts for as long. */
    private static final long TURN_NANOS = 2 * Rules.HEARTBEAT_NANOS;

    /** So standbys that have not heard each other yet seldom split the votes. */
    private static final long STAGGER_NANOS = PRE_VOTE_NANOS / 4;

    private final String id;
    private final boolean trains;
    private final Rules rules;
    private final Effects effects;
    private final Voter voter;
    private Role role = Role.FOLLOWER;
    private int place = Participant.NO_PLACE;
    /** A standby's pre-votes, or a candidate's votes. */
    private Support support;
    /** Present for an elected machine and a leader. */
    private Optional<Leadership> leadership = Optional.empty();

    private long candidateTerm;
    /** To found a run, a candidate needs the votes of as many training machines as have given their pre-votes. */
    private long expectedTrainers;

    private boolean isFit = true;
    private long asked;
    private long unelectableAt;

    public Election(String id, boolean trains, Rules rules, Promise stored, Effects effects, long now) {
        this.id = id;
        this.trains = trains;
        this.rules = rules;
        this.effects = effects;
        voter = new Voter(rules, stored, effects::store, now);
        support = new Support(rules);
        asked = now - PRE_VOTE_NANOS;
    }

    public Standing standing(long now) {
        return new Standing(
                self(),
                role,
                voter.promise().term(),
                voter.promise().entry(),
                voter.leaderPlace(),
                voter.isLoyal(now) && voter.leaderPlace() != Participant.NO_PLACE,
                leadership.map(each -> each.staying(now)).orElseGet(support::machines),
                leadership.map(Leadership::committed).orElse(0L),
                voter.isForeign());
    }

    private Participant self() {
        return new Participant(id, place, trains, role == Role.LEAVING, isFit);
    }

    /** An unfit machine still votes, but resigns as a leader or candidate. */
    public void setFit(boolean fit, long now) {
        isFit = fit;
        if (!fit && (role == Role.CANDIDATE || leadership.isPresent())) {
            become(Role.STANDBY, now);
        }
    }

    /** This machine has been reached at an address of the invitation. */
    public void onPlace(int found, long now) {
        if (role == Role.FOLLOWER) {
            place = found;
            become(Role.STANDBY, now);
        }
    }

    /** Another machine has this machine's address. The others could not reach a leader here, so a leader or candidate resigns. */
    public void onPlaceLost(long now) {
        place = Participant.NO_PLACE;
        if (role != Role.FOLLOWER && role != Role.LEAVING) {
            become(Role.FOLLOWER, now);
        }
    }

    /** The connection to an address of the invitation has closed. */
    public void onDisconnected(int from, long now) {
        voter.onDisconnected(from, now);
    }

    /** For a leader. Returns the number that {@link Standing#committed} must reach in this term. */
    public long propose(byte[] content, boolean isMovable, long now) {
        return leadership.orElseThrow().propose(content, isMovable, now);
    }

    /** A leader hands over. Any other machine is soon no voter any more. */
    public void leave(long now) {
        become(Role.LEAVING, now);
        ReplicatedEntry.Version stored = voter.promise().entry().version();
        effects.send(
                stored.leader(), new Acknowledgement(self(), voter.promise().term(), stored));
    }

    public void onMessage(String from, ElectionMessage message, long now) {
        switch (message) {
            case Request request -> answer(request, now).ifPresent(answer -> effects.send(from, answer));
            case PreVote preVote when role == Role.STANDBY -> support.add(preVote.from(), preVote.promise(), now);
            case Vote vote when isForThisCandidacy(vote) -> support.add(vote.from(), vote.promise(), now);
            case Acknowledgement answer when leadership.isPresent() -> onAcknowledgement(answer, now);
            case PreVote _, Vote _, Acknowledgement _ -> {} // late
        }
        tick(now);
    }

    private void onAcknowledgement(Acknowledgement answer, long now) {
        leadership.get().onAcknowledgement(answer, now);
        if (answer.term() > candidateTerm) {
            become(Role.STANDBY, now);
        }
    }

    private boolean isForThisCandidacy(Vote vote) {
        return role == Role.CANDIDATE && vote.promise().term() == candidateTerm;
    }

    private Optional<Answer> answer(Request request, long now) {
        return switch (request) {
            case PreVoteRequest _ when voter.isLoyal(now) -> Optional.empty();
            case PreVoteRequest _ -> {
                Promise promise = voter.promise();
                yield Optional.of(new PreVote(
                        self(), new Promise(promise.term(), promise.entry().withoutContent())));
            }
            case VoteRequest(long term) ->
                voter.vote(term, now) ? Optional.of(new Vote(self(), voter.promise())) : Optional.empty();
            case Heartbeat heartbeat -> {
                voter.onHeartbeat(heartbeat, now);
                Promise promise = voter.promise();
                yield voter.isForeign()
                        ? Optional.empty()
                        : Optional.of(new Acknowledgement(
                                self(), promise.term(), promise.entry().version()));
            }
            case Resignation(long term) -> {
                voter.onResignation(term, now);
                yield Optional.empty();
            }
            case ElectionMessage.Progress _, ElectionMessage.Dismissal _ -> Optional.empty(); // for the host
        };
    }

    /** Call it several times a second. */
    public void tick(long now) {
        switch (role) {
            case STANDBY -> countPreVotes(now);
            case CANDIDATE -> countVotes(now);
            case ELECTED, LEADER -> lead(leadership.orElseThrow(), now);
            case FOLLOWER, LEAVING -> {}
        }
    }

    private void countPreVotes(long now) {
        support.forgetBefore(now - TURN_NANOS);
        if (!isFit || voter.isLoyal(now) || !support.elects(self())) {
            unelectableAt = now;
        } else if (now - unelectableAt >= waitBeforeCandidacy()) {
            requestVotes(now);
            return;
        }
        if (!voter.isLoyal(now) && now - asked >= PRE_VOTE_NANOS) {
            asked = now;
            effects.broadcast(new PreVoteRequest());
        }
    }

    /** Without a majority, a machine that is still dialling may have a newer entry. */
    private long waitBeforeCandidacy() {
        long settling = support.isMajority() || support.isComplete() ? 0 : rules.settleNanos();
        return settling + place * STAGGER_NANOS + TURN_NANOS * support.standbysBefore(self());
    }

    private void requestVotes(long now) {
        candidateTerm = Math.max(voter.promise().term(), support.highestTerm()) + 1;
        expectedTrainers = support.isMajority() ? rules.membersMax() : support.trainers();
        become(Role.CANDIDATE, now);
        asked = now;
        voter.vote(candidateTerm, now);
        support.add(self(), voter.promise(), now);
        effects.broadcast(new VoteRequest(candidateTerm));
    }

    private void countVotes(long now) {
        boolean hasRival = voter.promise().term() > candidateTerm || voter.leaderPlace() != Participant.NO_PLACE;
        if (hasRival || now - asked >= rules.silenceNanos()) {
            become(Role.STANDBY, now);
        } else if (support.elects(self()) && (support.isMajority() || support.trainers() >= expectedTrainers)) {
            Support votes = support;
            become(Role.ELECTED, now);
            leadership = Optional.of(new Leadership(rules, self(), candidateTerm, votes, effects, now));
        }
    }

    private void lead(Leadership own, long now) {
        if (voter.promise().term() > candidateTerm || own.hasLostMajority(now)) {
            become(Role.STANDBY, now);
            return;
        }
        own.tick(now);
        if (role == Role.ELECTED && own.committed() > 0) {
            role = role.to(Role.LEADER);
        }
    }

    private void become(Role next, long now) {
        role = role.to(next);
        leadership.ifPresent(ended -> effects.broadcast(new Resignation(ended.term())));
        leadership = Optional.empty();
        support = new Support(rules);
        unelectableAt = now;
    }
}
