package laconic.job;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import laconic.job.election.ElectionMessage;
import laconic.job.election.ElectionMessage.Acknowledgement;
import laconic.job.election.ElectionMessage.Heartbeat;
import laconic.job.election.ElectionMessage.PreVote;
import laconic.job.election.ElectionMessage.Vote;
import laconic.job.election.ElectionMessage.VoteRequest;
import laconic.job.election.Participant;
import laconic.job.election.Promise;
import laconic.job.election.ReplicatedEntry;
import laconic.job.election.Voters;
import org.junit.jupiter.api.Test;

/** Tests the order of a machine's messages and its writes. The test decides when a write ends. */
class VotingTest {
    private static final Job JOB = Jobs.elected("north", 2, List.of("north:1"));
    private static final Participant SOUTH = new Participant("south", Participant.NO_PLACE, true, false, true);

    private final ManualHost<Voting.Event> host = new ManualHost<>();
    private final List<ElectionMessage> sent = new ArrayList<>();
    private final List<Machine.Event> told = new ArrayList<>();
    private final List<Promise> written = new ArrayList<>();
    private final Queue<CompletableFuture<Void>> writes = new ArrayDeque<>();

    private final class Port implements VotingPort {
        @Override
        public Promise stored() {
            return Promise.NONE;
        }

        @Override
        public OptionalInt knownPlace() {
            return OptionalInt.empty();
        }

        @Override
        public void connect(Consumer<Voting.Event> receiver) {}

        @Override
        public void broadcast(ElectionMessage.Request request) {
            sent.add(request);
        }

        @Override
        public void send(String machine, ElectionMessage message) {
            sent.add(message);
        }

        @Override
        public void disconnect() {}

        @Override
        public CompletableFuture<Void> store(Promise promise) {
            CompletableFuture<Void> write = new CompletableFuture<>();
            written.add(promise);
            writes.add(write);
            return write;
        }
    }

    VotingTest() {
        host.start(new Voting(host, JOB, new Port(), told::add));
    }

    private void receive(ElectionMessage message) {
        host.tell(new Voting.Received("south", message));
        host.settle();
    }

    private void endWrite() {
        writes.remove().complete(null);
        host.settle();
    }

    private <M> List<M> sent(Class<M> kind) {
        return sent.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    private static Heartbeat heartbeatWithEntry(long number) {
        var version = new ReplicatedEntry.Version(1, number, "south");
        var voters = new Voters(Map.of("south", 0), Map.of());
        return new Heartbeat(1, 0, "south", new ReplicatedEntry(version, "south", voters, true, new byte[1]));
    }

    private void becomeCandidate() {
        host.tell(new Voting.PlaceFound(0));
        host.pass(ofSeconds(1));
        receive(new PreVote(SOUTH, Promise.NONE));
        assertThat(written).extracting(Promise::term).containsExactly(1L);
    }

    /** The disk and the other machine store all entries so far. */
    private void storeEverywhere() {
        while (!writes.isEmpty()) {
            endWrite();
        }
        acknowledgeNewestEntry();
    }

    private void acknowledgeNewestEntry() {
        receive(new Acknowledgement(
                SOUTH, 1, written.get(written.size() - 1).entry().version()));
    }

    @Test
    void aVoteLeavesOnlyWhenItsPromiseIsStored() {
        receive(new VoteRequest(3));
        host.pass(ofSeconds(10));
        assertThat(written).extracting(Promise::term).containsExactly(3L);
        assertThat(sent).isEmpty();
        endWrite();
        assertThat(sent(Vote.class)).extracting(vote -> vote.promise().term()).containsExactly(3L);
    }

    @Test
    void eachAcknowledgementWaitsForItsOwnEntryAndOneWriteStoresAllThatWait() {
        for (long number = 1; number <= 3; number++) {
            receive(heartbeatWithEntry(number));
        }
        assertThat(sent).isEmpty();
        endWrite();
        assertThat(sent(Acknowledgement.class))
                .extracting(each -> each.stored().number())
                .containsExactly(1L);
        endWrite();
        assertThat(sent(Acknowledgement.class))
                .extracting(each -> each.stored().number())
                .containsExactly(1L, 2L, 3L);
        assertThat(written).extracting(each -> each.entry().version().number()).containsExactly(1L, 3L);
    }

    @Test
    void aCandidateAsksForVotesOnlyWhenItsTermIsStored() {
        becomeCandidate();
        assertThat(sent(VoteRequest.class)).isEmpty();
        endWrite();
        assertThat(sent(VoteRequest.class)).containsExactly(new VoteRequest(1));
    }

    @Test
    void aLeaderWithASlowDiskSendsHeartbeatsButCommitsNothing() {
        becomeCandidate();
        endWrite();
        receive(new Vote(SOUTH, new Promise(1, ReplicatedEntry.BLANK)));
        host.pass(ofSeconds(1));
        storeEverywhere();

        CompletableFuture<Boolean> isCommitted = new CompletableFuture<>();
        host.tell(new Voting.Commit(1, new byte[] {7}, true, isCommitted));
        host.settle();
        acknowledgeNewestEntry();
        sent.clear();
        host.pass(ofSeconds(5));
        assertThat(sent(Heartbeat.class)).hasSize(5);
        assertThat(isCommitted).isNotDone();
        storeEverywhere();
        assertThat(isCommitted).isCompletedWithValue(true);
    }

    @Test
    void aWriteThatHangsIsReportedAndThenEndsTheVoting() {
        receive(new VoteRequest(3));
        host.pass(JOB.timeouts().disk());
        assertThat(told).containsOnlyOnce(new Machine.VotesBlocked());
        assertThatThrownBy(() -> host.pass(JOB.waits().server())).hasMessageContaining("could not store its votes");
        assertThat(sent).isEmpty();
    }
}
