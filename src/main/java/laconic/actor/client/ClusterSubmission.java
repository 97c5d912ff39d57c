package laconic.actor.client;

import akka.actor.typed.ActorRef;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import laconic.actor.host.LocalClient;
import laconic.actor.protocol.Addresses;
import laconic.actor.protocol.Commands;
import laconic.actor.protocol.ContactActor;
import laconic.actor.protocol.Control;
import laconic.actor.wire.AkkaSettings;
import laconic.actor.wire.Reassembler;
import laconic.actor.wire.TransportMessage;
import laconic.compress.coding.Chunks;
import laconic.compress.coding.DecodeException;
import laconic.network.ClusterException;
import laconic.network.Release;
import laconic.network.frame.CompositeBuffer;
import laconic.network.frame.FrameCodec;
import laconic.network.frame.Segments;
import laconic.network.routing.Endpoint;
import laconic.network.routing.ServerEndpoint;
import laconic.network.tls.CertifiedHost;
import laconic.node.Message;
import laconic.node.Report;
import laconic.store.ModelSpool;

/** Submits an experiment to a cluster, or resumes a run, and receives the run's reports. The calling process is a client, not a member. */
public final class ClusterSubmission implements AutoCloseable {

    /** The retry interval, since a request or its reply may be lost. */
    private static final Duration RETRY_EVERY = Duration.ofSeconds(5);

    private static final Duration FOUND_WITHIN = Duration.ofSeconds(60);
    private static final Duration POLL_EVERY = Duration.ofSeconds(1);

    private final BlockingClient connection;
    private final Consumer<String> notices;
    private final PauseDetector pauses = new PauseDetector(System.nanoTime());
    /** Pieces of reports that arrived before {@link #started}: at most one flow-control window. */
    private final Deque<TransportMessage.Piece> early = new ArrayDeque<>();

    private final Segments segments = new Segments(Runtime.getRuntime().maxMemory() / 2);
    /** The chunks of a model file received so far. */
    private Chunks.Spool file;

    private ActorRef<Commands.Server> server;
    private Control.Started started;

    private ClusterSubmission(BlockingClient connection, Consumer<String> notices) {
        this.connection = connection;
        this.notices = notices;
    }

    /**
     * The client's connection settings.
     *
     * @param tls the client's certificate directory; null without TLS. The certificate names this machine's address on the route to the
     *     cluster, or a name of that address
     * @param hostDomain if set, this machine is reached as 10-0-0-7.DOMAIN instead of 10.0.0.7; null for none
     * @param endpoint carries the client's messages in a run with a token; else null
     * @param local shared with the server, if that runs in the client's process
     */
    public record Client(Path tls, String hostDomain, Endpoint endpoint, LocalClient local) {

        public Client(Path tls, String hostDomain, Endpoint endpoint) {
            this(tls, hostDomain, endpoint, new LocalClient());
        }

        Config settingsInEndpoint() {
            Config port = ConfigFactory.parseMap(Map.of("akka.remote.artery.canonical.port", endpoint.newPort()));
            return AkkaSettings.client(
                    port.withFallback(AkkaSettings.inEndpoint()),
                    endpoint instanceof ServerEndpoint first ? first.client() : endpoint.name());
        }

        Config settings(String address) throws ClusterException {
            Config own = tls == null ? AkkaSettings.plaintext() : AkkaSettings.tls(tls);
            if (hostDomain == null) {
                return AkkaSettings.client(own, CertifiedHost.of(address, tls));
            }
            Config bind = ConfigFactory.parseMap(Map.of("akka.remote.artery.bind.hostname", address));
            return AkkaSettings.client(own.withFallback(bind), AkkaSettings.inDomain(address, hostDomain));
        }
    }

    /**
     * Submits an experiment, and returns once a server has it. If that server stores runs, an untied run continues without this client.
     *
     * @param hostPort any member, as host:port
     * @param members how many members host the nodes; 0 for all free ones, at least one
     * @param experiment the resolved text
     * @param tied whether the run ends with this client
     * @param notices receives status messages for the waiting user
     * @throws ClusterException if there is no cluster, or it rejects the experiment, or the connection is lost
     */
    public static ClusterSubmission submit(
            String hostPort, Client client, int members, String experiment, boolean tied, Consumer<String> notices)
            throws ClusterException, InterruptedException {
        return submit(hostPort, client, members, experiment, tied, "", notices);
    }

    /** @param first the member that is to host worker 0, as {@link #resolve} names it; empty for any */
    public static ClusterSubmission submit(
            String hostPort,
            Client client,
            int members,
            String experiment,
            boolean tied,
            String first,
            Consumer<String> notices)
            throws ClusterException, InterruptedException {
        Control.checkLength(experiment);
        return begin(
                hostPort,
                client,
                false,
                self -> new Control.Submit(experiment, members, tied, Release.NUMBER, self, first),
                notices);
    }

    /** A completed experiment text, and the member that started its script, as host:port. */
    public record Resolved(String text, String member) {}

    /**
     * Asks a member to complete an experiment with facts about the model that only running the script reveals.
     *
     * @param wanted that member, as host:port; empty for any
     * @throws ClusterException if there is no cluster, or the member declines
     */
    public static Resolved resolve(
            String hostPort, Client client, String experiment, String wanted, Consumer<String> notices)
            throws ClusterException, InterruptedException {
        try (BlockingClient connection = BlockingClient.open(hostPort, client, notices)) {
            ActorRef<Commands.Member> member = null;
            BlockingClient.Reply reply = null;
            while (reply == null) {
                List<ActorRef<Commands.Member>> hosts = connection.find(
                        found -> found.hosts().stream()
                                .filter(host ->
                                        wanted.isEmpty() || Addresses.name(host).equals(wanted))
                                .toList(),
                        FOUND_WITHIN,
                        BlockingClient.NO_HOST);
                if (!hosts.contains(member)) {
                    member = Collections.min(hosts, Comparator.comparing(Addresses::name));
                }
                member.tell(
                        new Control.Resolve(experiment, connection.self())); // a member ignores a retry while it works
                reply = connection.next(RETRY_EVERY);
            }
            Control.Resolved resolved = (Control.Resolved) reply.answer();
            if (!resolved.completed()) {
                throw resolved.exception(Addresses.name(member));
            }
            return new Resolved(resolved.text(), Addresses.name(member));
        }
    }

    /**
     * Reconnects to an existing run. An interrupted run resumes.
     *
     * @param session the run's number, from {@link #session}
     * @param round the newest round whose evaluation the client has; -1 for none
     * @throws ClusterException as {@link #submit} does, and if no server has the run
     */
    public static ClusterSubmission resume(
            String hostPort, Client client, long session, long round, Consumer<String> notices)
            throws ClusterException, InterruptedException {
        return begin(hostPort, client, true, self -> new Control.Resume(session, round, Release.NUMBER, self), notices);
    }

    private static ClusterSubmission begin(
            String hostPort,
            Client client,
            boolean anywhere,
            Function<ActorRef<Commands.Submit>, Commands.Server> request,
            Consumer<String> notices)
            throws ClusterException, InterruptedException {
        BlockingClient connection = BlockingClient.open(hostPort, client, notices);
        try {
            return begun(connection, anywhere, request, notices);
        } catch (Throwable e) {
            connection.close();
            throw e;
        }
    }

    /**
     * Sends the request to a server, and returns once it is accepted. Of several servers, the one that the user named is asked first.
     *
     * @param anywhere whether to try the next server after a rejection
     */
    static ClusterSubmission begun(
            BlockingClient connection,
            boolean anywhere,
            Function<ActorRef<Commands.Submit>, Commands.Server> request,
            Consumer<String> notices)
            throws ClusterException, InterruptedException {
        ClusterSubmission run = new ClusterSubmission(connection, notices);
        Commands.Server question = request.apply(connection.self());
        Deque<ActorRef<Commands.Server>> servers = new ArrayDeque<>();
        long until = System.nanoTime() + FOUND_WITHIN.toNanos();
        while (run.started == null) {
            if (servers.isEmpty()) {
                Duration left = Duration.ofNanos(Math.max(0, until - System.nanoTime()));
                connection.find(Control.Found::servers, left, ContactActor.NO_SERVER).stream()
                        .sorted(Comparator.<ActorRef<Commands.Server>, Boolean>comparing(it -> !connection.isNamed(it))
                                .thenComparing(Addresses::name))
                        .forEach(servers::add);
            }
            run.server = servers.remove();
            connection.watch(run.server);
            Object answer = run.answer(question);
            if (answer instanceof Control.Started started) {
                connection.watch(started.run());
                run.started = started;
            } else if (answer instanceof Control.Rejected rejected && (!anywhere || servers.isEmpty())) {
                throw rejected.exception();
            } else if (answer instanceof BlockingClient.Lost) {
                if (System.nanoTime() - until > 0) {
                    throw run.lost();
                }
                servers.clear(); // The server may have been gone already: look up its successor.
            }
        }
        return run;
    }

    private Object answer(Commands.Server question) throws ClusterException, InterruptedException {
        Object answer = null;
        while (answer == null) {
            server.tell(question);
            long again = System.nanoTime() + RETRY_EVERY.toNanos();
            while (answer == null && System.nanoTime() < again) {
                answer = next();
            }
        }
        return answer;
    }

    /** The next message from the server or the run; null on time-out, or if the message was handled here. */
    private Object next() throws ClusterException, InterruptedException {
        pauses.check(System.nanoTime());
        BlockingClient.Reply reply = connection.next(POLL_EVERY);
        Object incoming = reply == null ? null : reply.answer();
        if (incoming instanceof Control.Notice notice) {
            notices.accept(notice.text());
            return null;
        }
        if (incoming instanceof TransportMessage.Piece piece && started == null) {
            early.add(piece);
            return null;
        }
        boolean another = incoming instanceof BlockingClient.Lost lost
                && !lost.actor().equals(server)
                && (started == null || !lost.actor().equals(started.run()));
        return another ? null : incoming;
    }

    private ClusterException lost() {
        long pausedSeconds = pauses.check(System.nanoTime());
        return ClusterException.notFinished(
                (pausedSeconds == 0 ? "" : "this client was paused for " + pausedSeconds + " s, and ") + "the server "
                        + Addresses.name(server) + " was lost");
    }

    /** The run's number, under which it can be resumed. */
    public long session() {
        return started.session();
    }

    /** The resolved text of its experiment. */
    public String experiment() {
        return started.experiment();
    }

    /** Whether the run continues without this client, and survives its server. */
    public boolean isPersistent() {
        return started.kept();
    }

    /** The round after which the reports start; -1 if they start at the beginning. */
    public long round() {
        return started.round();
    }

    /**
     * Receives reports until the run ends.
     *
     * @param reports receives them in order: evaluations, incidents, some closed rounds, and {@link Report.Finished} last (with an empty
     *     model if the run {@link Report.Outcome#FAILED})
     * @throws ClusterException if the connection is lost, or the cluster rejects the experiment
     * @throws RuntimeException from {@code reports}, unchanged
     */
    public void follow(Consumer<Report> reports) throws ClusterException, InterruptedException {
        FrameCodec codec = new FrameCodec(started.session(), 0);
        Reassembler reassembler = new Reassembler();
        boolean finished = false;
        while (!finished) {
            Object incoming = early.isEmpty() ? next() : early.remove();
            if (incoming instanceof Control.Rejected rejected) {
                throw rejected.exception();
            }
            if (incoming instanceof BlockingClient.Lost) {
                throw lost();
            }
            if (incoming instanceof TransportMessage.Piece piece) {
                Report report = report(piece, reassembler, codec);
                if (report != null) {
                    reports.accept(connection.local().received(report));
                }
                finished = report instanceof Report.Finished;
                if (finished || reassembler.creditDue()) {
                    started.run().tell(new TransportMessage.Credit(piece.from(), reassembler.received()));
                }
            }
        }
    }

    /** The report that a piece completes; null for none. */
    private Report report(TransportMessage.Piece piece, Reassembler reassembler, FrameCodec codec)
            throws ClusterException {
        CompositeBuffer frame = reassembler.add(piece);
        if (reassembler.lost() > 0) {
            throw ClusterException.notFinished("reports of the run were lost");
        }
        try {
            FrameCodec.Envelope envelope = frame == null ? null : codec.decode(0, frame, segments);
            if (envelope != null && envelope.message() instanceof Message.FileChunk chunk) {
                file = chunk.index() == 0 ? new ModelSpool() : file;
                file.append(chunk.chunk().bytes());
                return chunk.index() + 1 < chunk.count() ? null : new Report.ModelFile(chunk.round(), file.chunks());
            }
            return envelope == null ? null : envelope.report();
        } catch (DecodeException e) {
            throw new ClusterException(
                    ClusterException.NOT_FINISHED, "the server sent what cannot be read: " + e.getMessage(), e);
        }
    }

    /** Disconnects. This interrupts an unfinished run that is not persistent. */
    @Override
    public void close() {
        connection.close();
    }
}
