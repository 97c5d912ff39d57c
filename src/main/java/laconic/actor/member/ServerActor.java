package laconic.actor.member;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.receptionist.Receptionist;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import laconic.actor.protocol.Addresses;
import laconic.actor.protocol.Commands;
import laconic.actor.protocol.Control;
import laconic.actor.protocol.Run;
import laconic.actor.protocol.Services;
import laconic.actor.wire.EndpointTransport;
import laconic.network.ClusterException;
import laconic.network.Release;
import laconic.network.routing.ServerEndpoint;
import laconic.network.tls.RateLimiter;
import laconic.report.metrics.LiveRun;
import laconic.report.metrics.Traffic;
import laconic.store.RunLogs;
import laconic.store.WorkerFolders;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The main actor of a server member: it accepts, queues, lists and cancels runs. Runs get members in the order of submission, each as soon
 * as enough members are free. At startup the server resumes its stored runs.
 */
final class ServerActor extends AbstractBehavior<Commands.Server> {

    /** A run has its members. */
    record Placed(long session) implements Commands.Server {}

    /** Stops the server and its runs. Their stored state remains. */
    record Stop(CompletableFuture<Void> stopped) implements Commands.Server {}

    private static final class Known {
        private final long session;
        private final LiveRun live = new LiveRun();
        private final Instant since;
        /** Null once the run's actor has stopped. */
        private ActorRef<Commands.Run> run;

        private ActorRef<Commands.Submit> submitter;

        Known(long session, Instant since) {
            this.session = session;
            this.since = since;
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger("laconic.cluster");
    private static final int SUBMISSIONS = 10;
    private static final int WAITING_MAX = 100;
    private static final int ENDED_MAX = 32;

    private final ActorRef<Commands.Server> self = getContext().getSelf();
    private final RunActor.Host host;
    private final RateLimiter submissions = new RateLimiter(SUBMISSIONS, SUBMISSIONS);
    private final Map<Long, Known> runs = new LinkedHashMap<>();
    private final Deque<Known> waiting = new ArrayDeque<>();
    private Known placing;

    private ServerActor(ActorContext<Commands.Server> context, RunActor.Host host) {
        super(context);
        this.host = host;
        storedRuns(host.states())
                .forEach((session, since) ->
                        enqueue(session, since, () -> PersistentRun.open(session, host.states(), false)));
        next();
    }

    private static Map<Long, Instant> storedRuns(Path states) {
        try {
            return states == null ? Map.of() : new RunLogs(states).sessions();
        } catch (IOException e) {
            LOG.warn("the runs in {} cannot be listed: {}", states, e.toString());
            return Map.of();
        }
    }

    static Behavior<Commands.Server> create(RunActor.Host host) {
        return Behaviors.setup(context -> {
            context.getSystem().receptionist().tell(Receptionist.register(Services.SERVERS, context.getSelf()));
            return new ServerActor(context, host);
        });
    }

    @Override
    public Receive<Commands.Server> createReceive() {
        return newReceiveBuilder()
                .onMessage(Control.Submit.class, it -> it.release() != Release.NUMBER, it -> refuseRelease(it.client()))
                .onMessage(Control.Resume.class, it -> it.release() != Release.NUMBER, it -> refuseRelease(it.client()))
                .onMessage(Control.Submit.class, it -> isForeign(it.client()), it -> refuse(it.client()))
                .onMessage(Control.Resume.class, it -> isForeign(it.client()), it -> refuse(it.client()))
                .onMessage(Control.ListRuns.class, it -> isForeign(it.client()), it -> this)
                .onMessage(Control.Cancel.class, it -> isForeign(it.client()), it -> this)
                .onMessage(Control.Submit.class, this::submit)
                .onMessage(Control.Resume.class, this::resume)
                .onMessage(Control.ListRuns.class, it -> tell(it.client()))
                .onMessage(Control.Cancel.class, this::cancel)
                .onMessage(Placed.class, it -> placing != null && placing.session == it.session ? next() : this)
                .onMessage(Stop.class, it -> Behaviors.stopped(() -> it.stopped.complete(null)))
                .onSignal(ChildFailed.class, failed -> {
                    LOG.error("a run failed", failed.getCause());
                    return ended(failed.getRef());
                })
                .onSignal(Terminated.class, stopped -> ended(stopped.getRef()))
                .build();
    }

    /** In a run with a token, only the first machine's own client commands the server. */
    private boolean isForeign(ActorRef<?> client) {
        EndpointTransport transport = EndpointTransport.of(getContext().getSystem());
        return transport != null
                && !(transport.endpoint() instanceof ServerEndpoint first
                        && first.client().equals(Addresses.hostName(client)));
    }

    private Behavior<Commands.Server> refuse(ActorRef<Commands.Submit> client) {
        client.tell(new Control.Rejected(
                ClusterException.BAD_INPUT, "a token admits a worker to one run, and allows no submission", true));
        return this;
    }

    private Behavior<Commands.Server> refuseRelease(ActorRef<Commands.Submit> client) {
        client.tell(new Control.Rejected(ClusterException.BAD_INPUT, "the cluster " + Release.OTHER, false));
        return this;
    }

    /** A client retries until it gets a reply, so a repeated submission starts no second run. */
    private Behavior<Commands.Server> submit(Control.Submit submit) {
        Known known = runs.values().stream()
                .filter(each -> submit.client().equals(each.submitter))
                .findFirst()
                .orElse(null);
        if (known == null) {
            if (!submissions.tryAcquire(System.nanoTime()) || waiting.size() == WAITING_MAX) {
                host.metrics().reached(Traffic.Bound.SUBMISSIONS);
                String reason = "the server has too many submissions; try again later";
                submit.client().tell(new Control.Rejected(ClusterException.NOT_FINISHED, reason, true));
                return this;
            }
            long session = new SecureRandom().nextLong();
            Path states = submit.tied() ? null : host.states();
            known = enqueue(
                    session,
                    Instant.now(),
                    () -> PersistentRun.create(session, submit.experiment(), submit.members(), states)
                            .beginningAt(submit.first()));
            known.submitter = submit.client();
        }
        known.run.tell(new RunActor.Follow(submit.client(), -1));
        return placing == null ? next() : this;
    }

    private Behavior<Commands.Server> resume(Control.Resume resume) {
        Known known = runs.get(resume.session());
        if (known == null || known.run == null) {
            if (host.states() == null) {
                String reason = "the server declined: it keeps no runs; it has no state directory";
                resume.client().tell(new Control.Rejected(ClusterException.BAD_INPUT, reason, true));
                return this;
            }
            RunLogs logs = new RunLogs(host.states());
            boolean isLonger = resume.round() == Control.Resume.LONGER && !logs.hasState(resume.session());
            if (isLonger && !logs.hasLast(resume.session())) {
                String reason = "the server has no checkpoint of this run; it keeps those of the last "
                        + WorkerFolders.ENDED_MAX + " training loops that have ended";
                resume.client().tell(new Control.Rejected(ClusterException.BAD_INPUT, reason, true));
                return this;
            }
            Instant since = known == null ? Instant.now() : known.since;
            known = enqueue(
                    resume.session(), since, () -> PersistentRun.open(resume.session(), host.states(), isLonger));
        }
        known.run.tell(new RunActor.Follow(resume.client(), Math.max(-1, resume.round())));
        return placing == null ? next() : this;
    }

    private Known enqueue(long session, Instant since, Callable<PersistentRun> opening) {
        Known known = new Known(session, since);
        String name = HexFormat.of().toHexDigits(session);
        Behavior<Commands.Run> actor =
                Behaviors.setup(context -> new RunActor(context, name, opening, host, known.live, self));
        known.run = getContext().spawnAnonymous(actor, DispatcherSelector.blocking());
        getContext().watch(known.run);
        runs.put(session, known);
        if (placing != null) {
            known.run.tell(new RunActor.Notice("it waits for its turn; runs before it: " + (1 + waiting.size())));
        }
        waiting.add(known);
        return known;
    }

    private Behavior<Commands.Server> next() {
        placing = waiting.poll();
        if (placing != null) {
            placing.run.tell(RunActor.Event.BEGIN);
        }
        return this;
    }

    private Behavior<Commands.Server> ended(ActorRef<Void> run) {
        for (Known known : List.copyOf(runs.values())) {
            if (run.equals(known.run)) {
                known.run = null;
                known.submitter = null;
                waiting.remove(known);
                if (known == placing) {
                    next();
                }
            }
        }
        List<Known> ended =
                runs.values().stream().filter(each -> each.run == null).toList();
        runs.values().removeAll(ended.subList(0, Math.max(0, ended.size() - ENDED_MAX)));
        return this;
    }

    private Behavior<Commands.Server> cancel(Control.Cancel cancel) {
        Known known = runs.get(cancel.session());
        if (known != null && known.run != null) {
            known.run.tell(RunActor.Event.CANCEL);
        }
        return tell(cancel.client());
    }

    private Behavior<Commands.Server> tell(ActorRef<Control.Runs> client) {
        Instant now = Instant.now();
        client.tell(new Control.Runs(
                self,
                runs.values().stream()
                        .map(each -> new Run(
                                each.session,
                                each.live.name(),
                                each.run != null,
                                each.live.state(),
                                Duration.between(each.since, now).toSeconds()))
                        .toList()));
        return this;
    }
}
