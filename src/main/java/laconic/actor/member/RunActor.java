package laconic.actor.member;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import laconic.actor.host.NodeActor;
import laconic.actor.host.PlannedReturn;
import laconic.actor.host.Program;
import laconic.actor.host.Router;
import laconic.actor.protocol.Addresses;
import laconic.actor.protocol.Commands;
import laconic.actor.protocol.Control;
import laconic.actor.rules.MemberReservations;
import laconic.actor.web.LivePage;
import laconic.actor.wire.AkkaSettings;
import laconic.actor.wire.EndpointTransport;
import laconic.actor.wire.TrafficMeter;
import laconic.actor.wire.TransportMessage;
import laconic.actor.wire.Transports;
import laconic.network.ClusterException;
import laconic.network.frame.FrameCodec;
import laconic.network.frame.NodeKeys;
import laconic.node.Durable;
import laconic.node.Report;
import laconic.node.Report.Finished.Cause;
import laconic.node.event.RunEvent;
import laconic.node.event.RunEvent.WentBack;
import laconic.report.metrics.LiveRun;
import laconic.report.metrics.NodeMetrics;
import laconic.report.metrics.RunMetrics;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Server-side actor that manages one run from submission to end: it builds or resumes the run, deploys it, and forwards its reports to
 * clients. Clients may connect and disconnect at any time. The actor reads and writes files, so it needs a dispatcher that may block.
 */
final class RunActor extends AbstractBehavior<Commands.Run> {

    enum Event implements Commands.Run {
        /** The run is first in the server's queue. */
        BEGIN,
        /** The run's nodes have started. */
        BEGUN,
        CANCEL,
        /** The deployment actor has stopped, and has notified the members. */
        CLEARED
    }

    /** A client subscribes to the run, and retries if the reply is lost. {@code round} is that of its newest row; -1 for none. */
    record Follow(ActorRef<Commands.Submit> client, long round) implements Commands.Run {}

    private record Gone(ActorRef<Commands.Submit> client) implements Commands.Run {}

    /** A report from the hub's actor, to forward to the clients. */
    private record Reported(long number, Report report) implements Commands.Run {}

    /** The hub has failed with training to lose, as after an error in all scripts of {@code laconic join}. The run's state stays. */
    private record Suspended(Report.Finished failed) implements Commands.Run {}

    /** A status message for the waiting user. */
    record Notice(String text) implements Commands.Run {}

    /** The run cannot continue. */
    record Ended(int exitCode, String reason, Cause cause) implements Commands.Run {

        Ended(int exitCode, String reason) {
            this(exitCode, reason, Cause.OTHER);
        }
    }

    /** The run has waited too long for members. Its nodes are still there. */
    record Stalled(String reason) implements Commands.Run {}

    /**
     * What all runs of a server share.
     *
     * @param runs receives all reports of all runs
     * @param page shows the run that started last
     * @param claims which members host nodes for which run
     * @param membersTimeout how long a run waits for members
     * @param states the state directory; null if runs are not stored
     * @param formerHosts how many members with workers the previous server knew
     */
    record Host(
            Program.Assembler assembler,
            NodeMetrics metrics,
            RunMetrics runs,
            LivePage page,
            MemberReservations<ActorRef<Commands.Member>> claims,
            Duration membersTimeout,
            Path states,
            int formerHosts) {}

    private static final Logger LOG = LoggerFactory.getLogger("laconic.run");
    /** The time that a cancelled run gets to finish its round and fetch its model. */
    private static final Duration CANCEL_WITHIN = Duration.ofMinutes(1);

    private static final long ROUND_REPORT_NANOS = 100_000_000L;

    private final ActorRef<Commands.Run> self = getContext().getSelf();
    private final Host host;
    private final LiveRun live;
    private final ActorRef<Commands.Server> server;
    private final ReportSubscribers subscribers;
    private String name;
    private PersistentRun run;
    private String refusal;
    private Consumer<Report> watching;
    private ActorRef<Commands.Deployment> deployment;
    private Notice newest;

    /** The hub's actor reads it. */
    private volatile ReportQuota.Audience audience = ReportQuota.Audience.NOBODY;

    private boolean reported;
    private boolean hasEnded;
    private PersistentRun.Retention retention = PersistentRun.Retention.STATE;

    /** {@code name} identifies the run in logs, {@code opening} creates or opens it, and {@code live} receives its progress. */
    RunActor(
            ActorContext<Commands.Run> context,
            String name,
            Callable<PersistentRun> opening,
            Host host,
            LiveRun live,
            ActorRef<Commands.Server> server) {
        super(context);
        this.name = name;
        this.host = host;
        this.live = live;
        watching = live;
        this.server = server;
        subscribers = new ReportSubscribers(host.assembler().localClient());
        try {
            run = opening.call();
            live.named(run.name());
            this.name = run.name() + " (" + name + ")";
            if (run.ended()) {
                hasEnded = true;
                retention = PersistentRun.Retention.REPORTS;
                run.forEachEarlier(live);
            }
        } catch (Exception e) {
            refusal = "the server declined: " + messageOf(e);
            LOG.warn("run {} cannot be resumed: {}{}", name, messageOf(e), remedy());
        }
    }

    /** Advice for the operator about an unusable state, which stays on disk. */
    private String remedy() {
        Path stored = host.states() == null ? null : host.states().resolve(name);
        return stored == null || !Files.exists(stored)
                ? ""
                : "; it stays in " + stored
                        + ": a server of the release that wrote it goes on with it, or remove that directory";
    }

    private boolean isOneRun() {
        return getContext().getSystem().settings().config().hasPath(AkkaSettings.ONE_RUN);
    }

    private static String messageOf(Exception e) {
        return e.getMessage() == null ? e.toString() : e.getMessage();
    }

    @Override
    public Receive<Commands.Run> createReceive() {
        return newReceiveBuilder()
                .onMessage(Reported.class, this::forward)
                .onMessage(TransportMessage.Credit.class, this::credit)
                .onMessage(Follow.class, this::follow)
                .onMessage(Gone.class, this::gone)
                .onMessage(Notice.class, this::notice)
                .onMessage(Ended.class, this::end)
                .onMessage(Stalled.class, this::giveUp)
                .onMessage(Suspended.class, it -> hasEnded ? this : suspend(it.failed))
                .onMessageEquals(Event.BEGIN, this::begin)
                .onMessageEquals(Event.BEGUN, () -> {
                    server.tell(new ServerActor.Placed(run.session()));
                    return this;
                })
                .onMessageEquals(Event.CANCEL, this::cancel)
                .onMessageEquals(Event.CLEARED, this::cleared)
                .onSignal(PostStop.class, stop -> close())
                .build();
    }

    private Behavior<Commands.Run> follow(Follow request) {
        if (refusal != null) {
            live.refused(refusal);
            request.client.tell(
                    new Control.Rejected(ClusterException.BAD_INPUT, refusal, run == null || !run.resumes()));
            return Behaviors.stopped();
        }
        if (subscribers.repeatReply(request.client)) {
            return this;
        }
        long from = Math.min(request.round, run.settledRound());
        Control.Started started =
                new Control.Started(run.session(), run.isPersistent(), from, run.head.experiment(), self);
        request.client.tell(started);
        if (newest != null && !reported) {
            request.client.tell(new Control.Notice(newest.text));
        }
        getContext().watchWith(request.client, new Gone(request.client));
        if (EndpointTransport.of(getContext().getSystem()) == null) { // With a token, the client's name is a secret.
            LOG.info("run {} is followed by {}", name, Addresses.name(request.client));
        }
        try {
            // In a cluster for one run, the client is in the server's process. So it has all output of the previous
            // server.
            subscribers.add(request.client, started, run.reportedAfter(from, isOneRun()));
            audience = isOneRun() ? ReportQuota.Audience.LOCAL : ReportQuota.Audience.REMOTE;
        } catch (IOException e) {
            return end(new Ended(ClusterException.NOT_FINISHED, messageOf(e)));
        }
        return this;
    }

    private Behavior<Commands.Run> gone(Gone client) {
        subscribers.remove(client.client);
        audience = subscribers.clients().isEmpty() ? ReportQuota.Audience.NOBODY : audience;
        if (!hasEnded && run.isPersistent()) {
            LOG.info("a client of run {} disconnected; the run continues", name);
            return this;
        }
        if (!subscribers.clients().isEmpty()) {
            return this;
        }
        if (!hasEnded) {
            watching.accept(failed(Report.Finished.CANCELLED)); // the run was tied to this client
        }
        return Behaviors.stopped();
    }

    private Behavior<Commands.Run> credit(TransportMessage.Credit credit) {
        try {
            subscribers.credit(credit);
        } catch (IOException e) { // The run itself is sound, so its clients can come again.
            for (ActorRef<Commands.Submit> client : subscribers.clients()) {
                client.tell(new Control.Rejected(ClusterException.NOT_FINISHED, messageOf(e), false));
                subscribers.remove(client);
            }
        }
        return stopIfDone();
    }

    /** Stops this actor once the run has ended, its deployment is gone, and all clients have all reports. */
    private Behavior<Commands.Run> stopIfDone() {
        return hasEnded && deployment == null && subscribers.idle() ? Behaviors.stopped() : this;
    }

    private Behavior<Commands.Run> notice(Notice notice) {
        LOG.info("run {}: {}", name, notice.text);
        newest = notice;
        live.notice(notice.text);
        subscribers.clients().forEach(client -> client.tell(new Control.Notice(notice.text)));
        return this;
    }

    private Behavior<Commands.Run> begin() {
        if (refusal != null) {
            live.refused(refusal);
            return Behaviors.stopped();
        }
        if (hasEnded) {
            return stopIfDone();
        }
        try {
            run.make(host.assembler());
        } catch (Exception e) {
            return reject(new Ended(ClusterException.BAD_INPUT, "the server declined: " + messageOf(e)));
        }
        Program program = run.program();
        int hub = program.n();
        live.begins(program.outline());
        watching = host.runs().follow(program.outline()).andThen(live);
        host.page().show(live);
        if (program.factory().hasLoopCheckpoints()) { // The hub stores no model. The first age counts from now.
            host.metrics().checkpointedByWorker();
        } else {
            run.onDurable(host.metrics()::checkpointed);
        }
        try {
            run.forEachEarlier(watching);
        } catch (IOException e) {
            return reject(new Ended(ClusterException.BAD_INPUT, "the server declined: " + messageOf(e)));
        }
        if (run.resumes() && program.durability() == Durable.Mode.RELAXED && !program.peerToPeer()) {
            RunEvent back = new WentBack(WentBack.SERVER, run.settledRound(), WentBack.After.LOSS);
            reports().accept(new Report.Script(hub, run.settledRound(), back));
        }
        NodeKeys keys = new NodeKeys(run.head.secret());
        FrameCodec codec = new FrameCodec(run.session(), hub, keys);
        TrafficMeter meter = new TrafficMeter(hub, hub, host.metrics(), run.wireBytes());
        Transports transports = Transports.of(getContext().getSystem());
        NodeActor.Hosting hosting = new NodeActor.Hosting(
                hub,
                hub,
                run.hub(),
                new Router(hub, hub, codec, meter, transports, null),
                run,
                reports(),
                e -> {
                    LOG.atLevel(e instanceof UncheckedIOException ? Level.INFO : Level.ERROR)
                            .setCause(e)
                            .log("the server or coordinator of run {} failed", name);
                    String reason = e instanceof UncheckedIOException disk
                            ? disk.getCause().getMessage()
                            : "the server failed: " + e;
                    self.tell(new Ended(ClusterException.NOT_FINISHED, reason));
                },
                null,
                program.injectedFaults().of(hub, hub, run.term()));
        var plan = new DeploymentActor.Plan(run, NodeActor.create(hosting), keys, host, live, self);
        deployment = getContext().spawn(DeploymentActor.create(plan), "deployment");
        getContext().watchWith(deployment, Event.CLEARED);
        return this;
    }

    /**
     * The hub's report consumer, which runs in the hub's actor. It forwards only some of the rounds in which all workers counted and none
     * joined or was lost. A client can infer their participants from the other rounds.
     */
    private Consumer<Report> reports() {
        long[] lastForwarded = {System.nanoTime()};
        boolean[] changed = {false};
        boolean[] hasTraining = {run.resumes()};
        boolean keepsFailed = isOneRun() && run.holdsNodes();
        boolean hasCheckpoints = run.program().factory().hasLoopCheckpoints();
        PersistentRun stored = run;
        Consumer<Report> watched = watching;
        UnaryOperator<Report> corrected = run.isLonger() ? new PlannedReturn(null) : host.assembler()::corrected;
        return reported -> {
            Report report = host.assembler().named(corrected.apply(reported));
            if (report instanceof Report.Checkpointed) {
                hasTraining[0] = true;
                host.metrics().checkpointedByWorker();
                return;
            }
            if (stored.wasReported(report)) {
                return;
            }
            watched.accept(report);
            hasTraining[0] |=
                    report instanceof Report.RoundClosed && !stored.program().peerToPeer();
            if (report instanceof Report.Finished end
                    && (end.lacksCheckpoint()
                            || keepsFailed
                                    && hasTraining[0]
                                    && (end.hasFailed()
                                            || end.outcome() == Report.Outcome.DIVERGED && hasCheckpoints))) {
                self.tell(new Suspended(new Report.Finished(end.outcome(), end.reason(), end.cause())));
                return;
            }
            long now = System.nanoTime();
            boolean full = report instanceof Report.RoundClosed closed && !closed.missed() && !changed[0];
            changed[0] = report instanceof Report.Incident incident
                            && (incident.kind() == Report.Incident.Kind.JOINED
                                    || incident.kind() == Report.Incident.Kind.WORKER_LOST)
                    || changed[0] && !(report instanceof Report.RoundClosed);
            if (!full || now - lastForwarded[0] >= ROUND_REPORT_NANOS) {
                lastForwarded[0] = now;
                stored.offer(report, full, audience, (each, number) -> self.tell(new Reported(number, each)));
            }
        };
    }

    private Behavior<Commands.Run> forward(Reported it) {
        if (hasEnded) {
            return this;
        }
        reported = true;
        subscribers.deliver(it.number, it.report);
        return it.report instanceof Report.Finished end ? finish(end) : this;
    }

    /** Ends the run for good: it cannot be resumed. */
    private Behavior<Commands.Run> finish(Report.Finished end) {
        LOG.info("run {} {}", name, end.ending());
        hasEnded = true;
        retention = PersistentRun.Retention.REPORTS;
        if (deployment != null) {
            deployment.tell(DeploymentActor.Event.OVER);
        }
        return stopIfDone();
    }

    private Behavior<Commands.Run> cancel() {
        if (hasEnded || refusal != null) {
            return this;
        }
        if (reported && run.program().factory().cancelSoon()) {
            getContext().scheduleOnce(CANCEL_WITHIN, self, Event.CANCEL);
            return notice(
                    new Notice(
                            "the run is cancelled, and ends with its model after this round; cancel it again to end it at once"));
        }
        Report.Finished cancelled = failed(Report.Finished.CANCELLED);
        watching.accept(cancelled);
        subscribers.deliver(run.report(cancelled), cancelled);
        return finish(cancelled);
    }

    private static Report.Finished failed(String reason) {
        return new Report.Finished(Report.Outcome.FAILED, reason, new double[0]);
    }

    /** The clients get the newest model, and the run can be resumed. */
    private Behavior<Commands.Run> giveUp(Stalled stalled) {
        Report.ModelFile model = hasEnded ? null : host.assembler().newestModel();
        if (model != null) {
            subscribers.deliver(Long.MAX_VALUE, model);
        }
        return end(new Ended(ClusterException.NOT_FINISHED, stalled.reason));
    }

    /** Ends the run early. A run that has started can be resumed. */
    private Behavior<Commands.Run> end(Ended ended) {
        if (hasEnded) {
            return this;
        }
        if (!reported && (!run.resumes() || isOneRun() && ended.exitCode == ClusterException.BAD_INPUT)) {
            return reject(ended);
        }
        Report.Finished failed = new Report.Finished(Report.Outcome.FAILED, ended.reason, ended.cause);
        watching.accept(failed);
        return suspend(failed);
    }

    /** The clients learn of the failure, but the run's log does not. */
    private Behavior<Commands.Run> suspend(Report.Finished failed) {
        LOG.warn("run {} cannot go on: {}", name, failed.reason());
        subscribers.deliver(Long.MAX_VALUE, failed);
        hasEnded = true;
        if (deployment != null) {
            getContext().stop(deployment);
        }
        return stopIfDone();
    }

    private Behavior<Commands.Run> cleared() {
        deployment = null;
        return hasEnded
                ? stopIfDone()
                : end(new Ended(ClusterException.NOT_FINISHED, "the server failed; its log says why"));
    }

    /** Sends the reason for the rejection to the subscribers. If a new run has none, the reason is stored for later requests. */
    private Behavior<Commands.Run> reject(Ended ended) {
        String reason = ended.reason;
        LOG.warn("run {} was refused: {}", name, reason);
        live.refused(reason);
        boolean never = !run.resumes();
        subscribers
                .clients()
                .forEach(client -> client.tell(new Control.Rejected(ended.exitCode, reason, never, ended.cause)));
        if (never && subscribers.clients().isEmpty()) {
            run.report(failed(reason));
            retention = PersistentRun.Retention.REPORTS;
        } else if (never) {
            retention = PersistentRun.Retention.NOTHING;
        }
        return Behaviors.stopped();
    }

    private Behavior<Commands.Run> close() {
        subscribers.clients().forEach(subscribers::remove);
        if (run != null) {
            host.metrics().checkpointsEnd();
            run.close(retention);
        }
        return this;
    }
}
