package laconic.job.host;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import laconic.actor.member.ClusterMember;
import laconic.actor.member.MemberConfig;
import laconic.experiment.Experiment;
import laconic.network.ClusterException;
import laconic.node.Report;
import laconic.process.Notice;
import laconic.report.Version;
import laconic.script.message.KeptAtStop;
import laconic.script.process.TrainingLoop;
import laconic.store.RunLogs;

/** The workers of a first machine that leads for good. Their member begins and ends with the server's. */
final class OwnScripts implements ServerScripts {

    private final JoinWorkers workers;
    private final MemberConfig config;
    private final Consumer<String> notices;
    private Optional<ClusterMember> member = Optional.empty();

    OwnScripts(JoinSetup setup, JoinMembers members) {
        workers = new JoinWorkers(setup, members, JoinWorkers.Setting.BESIDE_SERVER);
        config = members.workerBesideServer();
        notices = setup.notices();
    }

    /** Starts the script, which completes the experiment with its model's description. */
    Experiment answer(String question) {
        notices.accept("starting the script and waiting for its first answer");
        return Experiment.parse(workers.resolve(question), "the script's answer", Path.of(""), List.of());
    }

    @Override
    public void start(ClusterMember hub, JoinServer program) throws ClusterException, InterruptedException {
        ClusterMember own = ClusterMember.start(config, Version.text(), workers);
        member = Optional.of(own);
        own.rejoinInBackground();
        notices.accept("this machine has joined as the first member" + hub.pageRemark());
        workers.reportFetches();
        program.assignFirstWorkers(List.of(config.host() + ":" + own.port()));
    }

    @Override
    public Optional<KeptAtStop> checkpointAll() {
        workers.loops().findFirst().ifPresent(TrainingLoop::requestCheckpoints);
        Optional<KeptAtStop> kept =
                Notice.current().await(Notice.Wait.OWN_WORKER, workers.checkpoint(), Optional.empty());
        workers.recordStop(kept.filter(KeptAtStop::isWritten).isPresent());
        return kept;
    }

    @Override
    public Report.ModelFile newestModel() {
        return exportsLast() ? workers.newestModelAlone() : workers.newestModel();
    }

    @Override
    public boolean exportsLast() {
        return Notice.current().isRunning();
    }

    /** Scripts still run only if the run has given up, as below the quorum. */
    @Override
    public void beforeDismissal() {
        workers.checkpoint().join().map(KeptAtStop::sentence).ifPresent(notices);
    }

    @Override
    public void afterDismissal() {
        member.ifPresent(ClusterMember::leave);
        member.ifPresent(ClusterMember::await);
    }

    @Override
    public void onFinished(RunLogs logs) {
        workers.keepServer(logs);
        workers.markEnded().ifPresent(notices);
    }
}
