package laconic.job;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import laconic.job.election.ReplicatedEntry;
import laconic.job.election.Standing;

/** All that a {@link Machine} has around it. A method that returns no future does not block. */
public interface MachinePort {

    Terminal terminal();

    /** The newest entry on this machine's disk. On a shared disk, other machines' entries tell of an end that this one has missed. */
    ReplicatedEntry newestOnDisk();

    VotingPort voting();

    /** Empty without a keeper. */
    Optional<KeeperPort> keeper();

    /** Empty unless this machine has the invitation of a run with standbys. */
    Optional<MirrorPort> mirror();

    /** Completes when a leader has admitted this machine, and both have the same training. */
    CompletableFuture<Void> admission();

    /** @param machine gets the events of the workers' member */
    WorkersPort workers(Consumer<Machine.Event> machine);

    /** Opens the server's endpoint. */
    ServerPort server(Standing elected, Consumer<Term.Event> term);

    /** Whether this machine's command means the run of a copy that has begun. */
    boolean isOfRun(RunCopy copy);

    /** The progress line of this machine's term; empty before the run's first report. */
    Optional<String> progress();

    /** Grows while another machine receives its files, or installs its packages. */
    long announcements();

    /** Prints the leader's progress line. */
    void showProgress(String line);

    /** Ends a sentence about this machine with where its user sees the run. */
    String pageRemark();

    /** Connects the workers to this term's leader, refuses the removed tokens, and tells the scripts whether they write the run's files. */
    void follow(Standing standing, RunCopy copy);
}
