package laconic.job;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import laconic.job.actor.JobSystem;
import laconic.job.election.ReplicatedEntry;
import laconic.job.election.Standing;

/** Runs a {@link Voting} under an actor, and keeps what it tells its machine. */
public final class HostedVoting implements AutoCloseable {
    private final JobSystem system = new JobSystem();
    private final CompletableFuture<Ending> exclusion = new CompletableFuture<>();
    private final Consumer<Voting.Event> voting;
    private volatile Standing standing;

    public HostedVoting(Job job, VotingPort port) {
        standing = Standing.before(job.machine(), job.trains(), ReplicatedEntry.BLANK);
        voting = system.spawn("voting", host -> new Voting(host, job, port, this::on));
    }

    private void on(Machine.Event event) {
        if (event instanceof Machine.Observed observed) {
            standing = observed.standing();
        } else if (event instanceof Machine.Excluded excluded) {
            exclusion.complete(excluded.why());
        }
    }

    public Standing standing() {
        return standing;
    }

    public Ending awaitExclusion() {
        return system.await(exclusion);
    }

    /** Returns whether the content is committed. */
    public boolean commit(long term, byte[] content) {
        CompletableFuture<Boolean> isCommitted = new CompletableFuture<>();
        voting.accept(new Voting.Commit(term, content, true, isCommitted));
        return system.await(isCommitted);
    }

    @Override
    public void close() {
        system.close();
    }
}
