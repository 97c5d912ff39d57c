package laconic.job.machine;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Function;
import laconic.job.CodeVersion;
import laconic.job.Ending;
import laconic.job.RunCopy;
import laconic.job.code.SharedCode;
import laconic.job.leader.TermDirectory;
import laconic.job.resume.FirstInvitation;
import laconic.job.resume.JoinState;
import laconic.job.resume.RunChoice;
import laconic.job.setup.JoinLog;
import laconic.job.setup.JoinMembers;
import laconic.job.setup.JoinSetup;
import laconic.job.setup.TrainingDescription;
import laconic.job.training.ClusterRun;
import laconic.job.training.Console;
import laconic.network.ClusterException;
import laconic.network.auth.SharedInvitation;
import laconic.network.auth.TlsIdentity;
import laconic.network.auth.Token;
import laconic.network.routing.WorkerEndpoint;
import laconic.network.socket.HostPort;
import laconic.store.WorkerFolders;

/**
 * What a {@code laconic join} asks of its machine. The methods give that machine its identity and its network, and run it to the exit code.
 *
 * @param agreement gives the training of a machine that an endpoint has admitted
 * @param invitation empty on a machine that has only a token, or a fixed leader
 * @param choice the run that the command means, if no election knows one
 * @param first the run directory of a fixed leader; empty on every other machine
 * @param code what this machine shares or has received
 * @param metrics as {@code --metrics} gives it; null if the environment decides
 */
public record Joining(
        JoinSetup setup,
        Function<WorkerEndpoint, JoinSetup> agreement,
        boolean trains,
        Optional<SharedInvitation> invitation,
        RunChoice choice,
        Optional<JoinState> first,
        Optional<SharedCode> code,
        HostPort metrics,
        Console console,
        Signals signals) {

    /** @param server as {@code --server} names it */
    public Ending withServer(String server, JoinMembers members) throws IOException, ClusterException {
        try (MachineIdentity identity =
                        MachineIdentity.underFixedLeader(WorkerFolders.NONE, setup.machine(), setup.notices());
                CopyGuard guard = new CopyGuard()) {
            introduce();
            return LocalMachine.run(this, identity, guard, new AkkaNetwork(server, members));
        }
    }

    /**
     * @param key the run's, on a machine that may lead
     * @param port null if the invitation decides
     * @param stored present on the machine of {@code --invite}
     * @param onListening runs when the port is bound
     */
    public Ending withLinks(
            Token token,
            Optional<TlsIdentity> key,
            Integer port,
            Optional<FirstInvitation> stored,
            Runnable onListening)
            throws IOException, ClusterException {
        WorkerFolders state = choice.folders();
        boolean mayRepeat = !token.hasElection() && key.isEmpty();
        try (MachineIdentity identity = token.hasElection()
                        ? MachineIdentity.ofVoter(state, token, setup.machine(), setup.notices())
                        : MachineIdentity.underFixedLeader(state, setup.machine(), setup.notices());
                CopyGuard guard = mayRepeat
                        ? new CopyGuard(state, token, setup.machine(), setup.asked(), setup.notices())
                        : new CopyGuard()) {
            boolean isOver = RunCopy.of(identity.newestOnDisk()).state().isOver();
            if (invitation.isPresent() && !isOver) {
                TermDirectory.requireWritable(choice.out());
            }
            String id = identity.stored().id();
            try (LinkNetwork network = new LinkNetwork(
                    new LinkNetwork.Way(token.shownBy(setup.machine()), key, port, metrics, stored),
                    id,
                    setup.terms(
                            sessionOfSites(),
                            code.map(each -> each.version().hash()).orElse(null)),
                    setup.notices())) {
                network.checkTermsWith(terms -> objection(TrainingDescription.parse(terms), network.isAdmitted()));
                onListening.run();
                if (!isOver) {
                    introduce();
                }
                if (!isOver && token.hasElection()) {
                    setup.notices().accept("this machine is " + id + ", and looks for a leader at " + token.address());
                }
                return LocalMachine.run(this, identity, guard, network);
            }
        }
    }

    /** No machine trains with other code than its leader. At its first admission a machine compares the whole training anyway. */
    private Optional<String> objection(TrainingDescription leader, boolean wasAdmitted) {
        Optional<CodeVersion> own = code.map(SharedCode::version)
                .filter(each -> !each.isOrigin() || !setup.asked().allowDifferent());
        if (own.isPresent() && leader.code() != null) {
            return own.get().objection(leader.code());
        }
        return wasAdmitted ? setup.check().correction(leader) : Optional.empty();
    }

    /** With this number a clone is refused before it takes a place; null unless this machine continues a run of sites. */
    private Long sessionOfSites() throws IOException {
        boolean isOfSites = first.filter(
                        each -> each.isResumed() && each.experiment().hasOwnData())
                .isPresent();
        return isOfSites ? ClusterRun.of(first.get().folder()).session() : null;
    }

    private void introduce() {
        setup.notices().accept(JoinLog.open(choice.folders()));
        if (first.isPresent() && setup.asked().members().max() > 1) {
            setup.notices()
                    .accept("the run would wait if this machine were gone; with laconic invite, a standby takes over");
        }
    }
}
