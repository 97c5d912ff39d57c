package laconic.actor.member;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Props;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import laconic.actor.host.Program;
import laconic.actor.member.JoinDiagnosis.Finding;
import laconic.actor.protocol.Addresses;
import laconic.actor.protocol.Commands;
import laconic.actor.protocol.Control;
import laconic.actor.web.LivePage;
import laconic.actor.web.MemberPages;
import laconic.actor.web.RunsPages;
import laconic.actor.web.Scrapes;
import laconic.actor.web.WebServer;
import laconic.actor.wire.ActorSystems;
import laconic.network.ClusterException;
import laconic.network.tls.LoggingTrust;
import laconic.network.tls.TlsCredentials;
import laconic.report.metrics.LiveRun;
import laconic.report.metrics.NodeMetrics;
import laconic.store.RunLogs;
import laconic.store.ThisHost;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Runs one member of a cluster in this JVM: a server, or a host of workers or peers. If the other members remove it after a partition or a
 * long pause, it rejoins with a new actor system and without its nodes.
 */
public final class ClusterMember {

    /** A member that has not joined looks for the causes at this interval, and logs each once. */
    private static final Duration DIAGNOSE_AFTER = Duration.ofSeconds(5);

    /** Multiplies {@code join-timeout} for a member that the cluster already knows. */
    private static final int KNOWN_TIMEOUT_FACTOR = 10;

    private static final Logger LOG = LoggerFactory.getLogger("laconic.cluster");
    private static final Logger NOTICES = LoggerFactory.getLogger("laconic.notice");

    private final MemberConfig config;
    private final Program.Assembler assembler;
    private final NodeMetrics metrics;
    private final LivePage page;
    private final CompletableFuture<Control.Dismiss> dismissal = new CompletableFuture<>();
    private final CompletableFuture<Void> runsStopped = new CompletableFuture<>();
    private final Scrapes scrapes = new Scrapes(System::nanoTime);
    private WebServer server;
    private WebServer runs;
    /** Null before the first attempt to join. */
    private volatile Membership membership;

    private volatile boolean leaving;
    private volatile ClusterException failure;

    private ClusterMember(MemberConfig config, String version, Program.Assembler assembler) {
        this.config = config;
        this.assembler = assembler;
        metrics = new NodeMetrics(
                config.role().configName(), version, config.metrics().limits());
        metrics.tls(LoggingTrust.REFUSED::sum, this::certificateExpiry);
        page = new LivePage(config.role().configName(), version);
    }

    /**
     * Starts a member and waits until it has joined. Metrics and health are served from the start.
     *
     * @param version of this program
     * @throws ClusterException if a port is in use or a setting is wrong ({@link ClusterException#BAD_INPUT}), or if the member has not
     *     joined in time ({@link ClusterException#NOT_FINISHED})
     */
    public static ClusterMember start(MemberConfig config, String version, Program.Assembler assembler)
            throws ClusterException, InterruptedException {
        ClusterMember member = new ClusterMember(config, version, assembler);
        try {
            member.prepareStates();
            member.serveMetrics();
            member.join();
            member.serveRuns();
            return member;
        } catch (Throwable e) {
            member.leave();
            member.await();
            throw e;
        }
    }

    /** As {@link PersistentRun#storeContinued}, before the server with these states starts. */
    public static void storeContinued(
            long session, String experiment, int membersMin, Path states, Path last, Program.Assembler assembler)
            throws Exception {
        PersistentRun.storeContinued(session, experiment, membersMin, states, last, assembler);
    }

    private void prepareStates() throws ClusterException {
        Path states = config.recovery().states();
        if (states != null) {
            try {
                new RunLogs(states).prepare();
            } catch (IOException e) {
                throw ClusterException.badInput(
                        "state = " + states + " is no directory in which this server can keep its runs: " + e);
            }
        }
    }

    private void serveMetrics() throws ClusterException {
        MemberConfig.Metrics at = config.metrics();
        if (at.port() < 0) {
            return;
        }
        try {
            server = new WebServer(new InetSocketAddress(at.host(), at.port()), null, pages());
        } catch (IOException e) {
            throw ActorSystems.cannotListen("metrics", at.host(), at.port(), e);
        }
    }

    /** This member's metrics, health and live page. */
    public MemberPages pages() {
        return new MemberPages(
                () -> scrapes.serve(metrics::scrape),
                () -> membership != null && membership.isReady(),
                page.contents(assembler.jobPage()),
                assembler.pageKey());
    }

    /** For a server: the run that it has started last. */
    public LiveRun liveRun() {
        return page.run();
    }

    /** As {@link Scrapes#next}. */
    public CompletableFuture<Void> nextScrape() {
        return scrapes.next();
    }

    private Instant certificateExpiry() {
        Path tls = config.certificates();
        try {
            return tls == null
                    ? null
                    : TlsCredentials.read(tls).chain().get(0).getNotAfter().toInstant();
        } catch (ClusterException e) {
            return null; // The certificate files are being replaced.
        }
    }

    private void serveRuns() throws ClusterException {
        int port = config.recovery().httpPort();
        if (port >= 0) {
            Path tls = config.certificates();
            try {
                LocalRuns own = new LocalRuns(
                        () -> membership, assembler, config.recovery().states());
                runs = new WebServer(
                        new InetSocketAddress(config.host(), port), tls, new RunsPages(config.host(), own));
                String scheme = tls == null ? "http" : "https";
                LOG.info("its runs are served at {}://{}:{}/runs", scheme, config.host(), runs.port());
            } catch (IOException e) {
                throw ActorSystems.cannotListen("runs", config.host(), port, e);
            }
        }
    }

    /** Waits until this member has joined. Starts over if the others remove it first, which happens on a busy machine. */
    private void join() throws ClusterException, InterruptedException {
        enter();
        long began = System.nanoTime();
        Duration limit = config.joinTimeout();
        Duration next = limit.compareTo(DIAGNOSE_AFTER) < 0 ? limit : DIAGNOSE_AFTER;
        boolean known = false;
        Set<Finding> logged = new HashSet<>();
        Set<Finding> shown = new HashSet<>();
        while (!membership.joins(next)) {
            if (dismissal.isDone()) {
                throw new ClusterException(
                        dismissal.join().exitCode(), dismissal.join().reason());
            }
            boolean removed = membership.end.isDone();
            known |= removed || membership.isKnown();
            rejoin();
            if (failure != null) {
                throw failure;
            }
            Duration waited = Duration.ofNanos(System.nanoTime() - began);
            Duration most = known ? limit.multipliedBy(KNOWN_TIMEOUT_FACTOR) : limit;
            if (leaving || waited.compareTo(most) >= 0) {
                throw ClusterException.notFinished("no cluster let this machine in within " + most.toSeconds() + " s; "
                        + membership.obstacles(true).stream().map(Finding::text).collect(Collectors.joining("; ")));
            }
            if (!removed) {
                boolean late = waited.compareTo(JoinDiagnosis.ANSWER_TIME) >= 0; // A healthy start may wait, too.
                for (Finding finding : membership.obstacles(false)) {
                    if (logged.add(finding)) {
                        LOG.atLevel(finding.isFault() ? Level.WARN : Level.INFO).log(finding.text());
                    }
                    if (late && !finding.isFault() && shown.add(finding)) {
                        NOTICES.info("still waiting: {}", finding.text());
                    }
                }
            }
            next = Collections.min(List.of(DIAGNOSE_AFTER, most.minus(waited)));
        }
    }

    /** Ends a sentence about this member with the address of its page; empty if it serves none. */
    public String pageRemark() {
        return pageAddress().map(address -> "; its page is at " + address).orElse("");
    }

    /** Empty if this member serves no page. */
    public Optional<String> pageAddress() {
        String bound = config.metrics().host();
        String own = config.endpoint() == null ? config.host() : ThisHost.name();
        String host = bound.equals("0.0.0.0") ? own : bound;
        return Optional.ofNullable(server)
                .map(it ->
                        "http://" + host + ":" + it.port() + assembler.pageKey().path());
    }

    private synchronized void enter() throws ClusterException {
        membership = new Membership(config, assembler, metrics, page, dismissal);
        LOG.info(
                "a {} at {}:{} looks for its cluster{}",
                config.role().configName(),
                config.host(),
                port(),
                pageRemark());
        try {
            membership.open();
        } catch (ClusterException e) {
            membership.leave();
            throw e;
        }
    }

    /** Starts leaving the cluster; {@link #await} waits for the end. */
    public synchronized void leave() {
        leaving = true;
        if (membership != null) {
            membership.leave();
        }
    }

    /** Ends without a word to the others, as a server must whose successor leads. */
    public synchronized void abandon() {
        if (leaving) {
            return;
        }
        leaving = true;
        membership.down();
        membership.leave();
    }

    /** Drops this member's nodes, and joins again, as after a removal. */
    public void restart() {
        membership.down();
    }

    /** For a server: stops its runs, whose stored states remain. Later calls do nothing. */
    public synchronized void stopRuns() {
        if (!runsStopped.isDone()) {
            membership.runner().tell(new ServerActor.Stop(runsStopped));
            runsStopped
                    .completeOnTimeout(null, Membership.END_SECONDS, TimeUnit.SECONDS)
                    .join();
        }
    }

    /** For a server: stops its runs, then makes all members leave the cluster, including this one. Later calls do nothing. */
    public synchronized void dismissAll(Control.Dismiss why) {
        if (leaving) {
            return;
        }
        stopRuns(); // Else they would continue without the members that leave early.
        membership.dismissOthers(why);
        leave();
    }

    /** Completes when a server has dismissed this member, or has made it leave without a word. */
    public CompletableFuture<Control.Dismiss> dismissal() {
        return dismissal.copy();
    }

    /**
     * The members that can host workers, as host:port, in the order of their workers in a new run. A member that is still joining may not
     * receive messages yet.
     *
     * @param first the members that are to host the first workers
     */
    public List<String> workerMembers(List<String> first) {
        return membership.workerMembers(first).stream().map(Addresses::name).toList();
    }

    /** Has a member, host:port, resolve an experiment. The result is a {@link ClusterException} if the member declines or is lost. */
    public CompletableFuture<String> resolveOn(String member, String experiment) {
        CompletableFuture<String> answer = new CompletableFuture<>();
        List<ActorRef<Commands.Member>> found = membership.workerMembers(List.of(member));
        ActorRef<Commands.Member> asked = found.stream()
                .filter(each -> Addresses.name(each).equals(member))
                .findFirst()
                .orElse(null);
        if (asked == null) {
            return CompletableFuture.failedFuture(ResolveActor.lost(member));
        }
        membership.system.systemActorOf(
                ResolveActor.create(asked, experiment, answer), "resolve-" + UUID.randomUUID(), Props.empty());
        return answer;
    }

    /** Whether this member is in a cluster that has a server. */
    public boolean isReady() {
        return membership.isReady();
    }

    /**
     * Blocks until this member has left, and rejoins whenever the others remove it. Returns at most {@link Membership#END_SECONDS}
     * after {@link #leave}.
     *
     * @return the process's exit code: 0 if the member left, non-zero if it failed
     */
    public int await() {
        if (membership != null) {
            membership.end.join();
            while (!leaving) {
                rejoin();
                membership.end.join();
            }
            if (!membership.system.getWhenTerminated().toCompletableFuture().isDone()) {
                LOG.info("Akka has not ended within {} s, and is left alone", Membership.END_SECONDS);
            }
        }
        close();
        return failure == null ? 0 : failure.exitCode();
    }

    private boolean wasRemoved() {
        return membership.strayed() || membership.reason() instanceof CoordinatedShutdown.ClusterDowningReason$;
    }

    private synchronized void rejoin() {
        if (leaving || !membership.end.isDone()) {
            return;
        }
        Object reason = membership.reason();
        if (reason instanceof CoordinatedShutdown.ClusterLeavingReason$) {
            leaving = true;
            dismissal.complete(Membership.MISSED_END); // unless a dismissal has come
        } else if (wasRemoved()) {
            LOG.warn(
                    "{}; joining again. Any workers and scripts here have ended, and start anew",
                    membership.strayed()
                            ? "the server's cluster has gone on without this machine"
                            : "the other machines have given this one up");
            try {
                enter();
            } catch (ClusterException e) {
                fail(e.exitCode(), "it cannot join: " + e.getMessage());
            }
        } else if (reason instanceof CoordinatedShutdown.IncompatibleConfigurationDetectedReason$) {
            fail(
                    ClusterException.BAD_INPUT,
                    "the cluster runs another release of Laconic, or has other Akka settings: use the same on all machines");
        } else {
            fail(ClusterException.NOT_FINISHED, "Akka ended for " + reason);
        }
    }

    private void fail(int code, String reason) {
        LOG.error("this machine ends: {}", reason);
        leaving = true;
        failure = new ClusterException(code, "this machine ends: " + reason);
    }

    private synchronized void close() {
        if (server != null) {
            server.close();
        }
        if (runs != null) {
            runs.close();
        }
        metrics.close();
    }

    public int port() {
        return membership.port();
    }

    /** As host:port. */
    public String name() {
        return config.host() + ":" + port();
    }

    /** The port of the HTTP API for runs; -1 if disabled. */
    public int httpPort() {
        return runs == null ? -1 : runs.port();
    }

    /** The port of metrics and health; -1 if disabled. */
    public int metricsPort() {
        return server == null ? -1 : server.port();
    }
}
