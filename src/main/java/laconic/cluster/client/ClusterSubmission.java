package laconic.cluster.client;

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
import laconic.cluster.protocol.Addresses;
import laconic.cluster.protocol.ClusterException;
import laconic.cluster.protocol.Commands;
import laconic.cluster.protocol.ContactActor;
import laconic.cluster.protocol.Control;
import laconic.cluster.wire.AkkaSettings;
import laconic.cluster.wire.Reassembler;
import laconic.cluster.wire.TransportMessage;
import laconic.coding.Chunks;
import laconic.coding.DecodeException;
import laconic.frame.CompositeBuffer;
import laconic.frame.FrameCodec;
import laconic.frame.FrameVersions;
import laconic.frame.Segments;
import laconic.node.Message;
import laconic.node.Report;
import laconic.store.OpenFile;

/** A run on a cluster, seen from the process that submits it: it brings the experiment and takes the reports, and is no member. */
public final class ClusterSubmission implements AutoCloseable {

    /** What is lost on the way is asked again. */
    private static final Duration ASK_EVERY = Duration.ofSeconds(5);

    private static final Duration FOUND_WITHIN = Duration.ofSeconds(60);
    private static final Duration LOOK_EVERY = Duration.ofSeconds(1);

    private final BlockingClient connection;
    private final Consumer<String> notices;
    private final PauseDetector standstill = new PauseDetector(System.nanoTime());
    /** Pieces of reports that came before {@link #started}: no more than fit a lane's window without credit. */
    private final Deque<TransportMessage.Piece> early = new ArrayDeque<>();

    private final Segments segments = new Segments(Runtime.getRuntime().maxMemory() / 2);
    /** The chunks so far of a model file. */
    private Chunks.Spool file;

    private ActorRef<Commands.Server> server;
    private Control.Started started;

    private ClusterSubmission(BlockingClient connection, Consumer<String> notices) {
        this.connection = connection;
        this.notices = notices;
    }

    /**
     * Who submits.
     *
     * @param tls the directory of the client's certificate, null without TLS. It names this machine's address on the way to the
     *     cluster, or its name in the domain
     * @param hostDomain where there is one, this machine is reached as 10-0-0-7.DOMAIN instead of 10.0.0.7; null for none
     */
    public record Client(Path tls, String hostDomain) {

        Config settings(String address) {
            Config own = tls == null ? AkkaSettings.plaintext() : AkkaSettings.tls(tls);
            if (hostDomain == null) {
                return AkkaSettings.client(own, address);
            }
            Config bind = ConfigFactory.parseMap(Map.of("akka.remote.artery.bind.hostname", address));
            return AkkaSettings.client(own.withFallback(bind), AkkaSettings.inDomain(address, hostDomain));
        }
    }

    /**
     * Brings an experiment to a cluster, whose server has it when this returns. Where that server keeps runs, it goes on whatever
     * becomes of this client.
     *
     * @param hostPort any member, as host:port
     * @param client who submits
     * @param members on how many members that host nodes; 0: on all that are free, one at least
     * @param experiment the resolved text
     * @param tied whether the run is to end with this client
     * @param notices told sentences for a waiting person
     * @throws ClusterException if there is no cluster, it refuses the experiment, or it is lost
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
        ClusterException.checkLength(experiment);
        return begin(
                hostPort,
                client,
                false,
                self -> new Control.Submit(experiment, members, tied, FrameVersions.OURS, self, first),
                notices);
    }

    /** A completed experiment, and the member that has started its script, as host:port. */
    public record Resolved(String text, String member) {}

    /**
     * Has a member complete an experiment with what only a machine that runs its script can say of the model.
     *
     * @param wanted that member, as host:port; empty for any
     * @throws ClusterException if there is no cluster, or the member cannot
     */
    public static Resolved resolve(
            String hostPort, Client client, String experiment, String wanted, Consumer<String> notices)
            throws ClusterException, InterruptedException {
        try (BlockingClient connection = BlockingClient.open(hostPort, client, notices)) {
            ActorRef<Commands.Member> member = null;
            BlockingClient.Reply told = null;
            while (told == null) {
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
                        new Control.Resolve(experiment, connection.self())); // one that is at it leaves it unanswered
                told = connection.next(ASK_EVERY);
            }
            Control.Resolved resolved = (Control.Resolved) told.answer();
            if (!resolved.completed()) {
                throw new ClusterException(
                        ClusterException.BAD_INPUT,
                        "member " + Addresses.name(member) + " declined: " + resolved.text());
            }
            return new Resolved(resolved.text(), Addresses.name(member));
        }
    }

    /**
     * Follows a run that is there, which goes on where it was interrupted.
     *
     * @param session the run's number, from its {@link #session}
     * @param round the newest whose evaluation is at hand; -1 for none
     * @throws ClusterException likewise; and if the server does not have the run
     */
    public static ClusterSubmission resume(
            String hostPort, Client client, long session, long round, Consumer<String> notices)
            throws ClusterException, InterruptedException {
        return begin(
                hostPort, client, true, self -> new Control.Resume(session, round, FrameVersions.OURS, self), notices);
    }

    private static ClusterSubmission begin(
            String hostPort,
            Client client,
            boolean anywhere,
            Function<ActorRef<Commands.Submit>, Commands.Server> request,
            Consumer<String> notices)
            throws ClusterException, InterruptedException {
        BlockingClient connection = BlockingClient.open(hostPort, client, notices);
        ClusterSubmission run = null;
        try {
            run = begun(connection, anywhere, request, notices);
            return run;
        } finally {
            if (run == null) {
                connection.close();
            }
        }
    }

    /**
     * The run when a server has it: in a cluster of several the one that the user has named.
     *
     * @param anywhere whether any server may have what is asked for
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
                throw new ClusterException(rejected);
            } else if (answer instanceof BlockingClient.Lost) {
                if (System.nanoTime() - until > 0) {
                    throw run.lost();
                }
                servers.clear(); // It may have been gone already: its successor is asked.
            }
        }
        return run;
    }

    private Object answer(Commands.Server question) throws ClusterException, InterruptedException {
        Object answer = null;
        while (answer == null) {
            server.tell(question);
            long again = System.nanoTime() + ASK_EVERY.toNanos();
            while (answer == null && System.nanoTime() < again) {
                answer = next();
            }
        }
        return answer;
    }

    /** What the server or the run has said; null where nothing has come lately that is not seen to. */
    private Object next() throws ClusterException, InterruptedException {
        standstill.look(System.nanoTime());
        BlockingClient.Reply told = connection.next(LOOK_EVERY);
        Object said = told == null ? null : told.answer();
        if (said instanceof Control.Notice notice) {
            notices.accept(notice.text());
            return null;
        }
        if (said instanceof TransportMessage.Piece piece && started == null) {
            early.add(piece);
            return null;
        }
        boolean another = said instanceof BlockingClient.Lost lost
                && !lost.actor().equals(server)
                && (started == null || !lost.actor().equals(started.run()));
        return another ? null : said;
    }

    private ClusterException lost() {
        long still = standstill.look(System.nanoTime());
        return new ClusterException(
                ClusterException.NOT_FINISHED,
                (still == 0 ? "" : "this client was paused for " + still + " s, and ") + "the server "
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

    /** Whether the run goes on without this client, and outlives its server. */
    public boolean kept() {
        return started.kept();
    }

    /** Reports are of what came after this round; -1 from the beginning. */
    public long round() {
        return started.round();
    }

    /**
     * Waits for the run's end.
     *
     * @param reports told the run's reports in order: evaluations, incidents, some closed rounds, and {@link Report.Finished}
     *     last (with an empty model where the run {@link Report.Outcome#FAILED})
     * @throws ClusterException if the cluster is lost, or refuses the experiment
     * @throws RuntimeException what {@code reports} threw, as it is
     */
    public void follow(Consumer<Report> reports) throws ClusterException, InterruptedException {
        FrameCodec codec = new FrameCodec(started.session(), 0);
        codec.speak(started.wire());
        Reassembler assembly = new Reassembler();
        boolean finished = false;
        while (!finished) {
            Object said = early.isEmpty() ? next() : early.remove();
            if (said instanceof Control.Rejected rejected) {
                throw new ClusterException(rejected);
            }
            if (said instanceof BlockingClient.Lost) {
                throw lost();
            }
            if (said instanceof TransportMessage.Piece piece) {
                Report report = report(piece, assembly, codec);
                if (report != null) {
                    reports.accept(report);
                }
                finished = report instanceof Report.Finished;
                if (finished || assembly.creditDue()) {
                    started.run().tell(new TransportMessage.Credit(piece.from(), assembly.received()));
                }
            }
        }
    }

    /** The report that a piece completes; null for none. */
    private Report report(TransportMessage.Piece piece, Reassembler assembly, FrameCodec codec)
            throws ClusterException {
        CompositeBuffer frame = assembly.add(piece);
        if (assembly.lost() > 0) {
            throw new ClusterException(ClusterException.NOT_FINISHED, "reports of the run were lost");
        }
        try {
            FrameCodec.Envelope envelope = frame == null ? null : codec.decode(0, frame, segments);
            if (envelope != null && envelope.message() instanceof Message.FileChunk chunk) {
                file = chunk.index() == 0 ? OpenFile.temporary() : file;
                file.append(chunk.chunk().bytes());
                return chunk.index() + 1 < chunk.count() ? null : new Report.ModelFile(chunk.round(), file.chunks());
            }
            return envelope == null ? null : envelope.report();
        } catch (DecodeException e) {
            throw new ClusterException(
                    ClusterException.NOT_FINISHED, "the server sent what cannot be read: " + e.getMessage(), e);
        }
    }

    /** A run that is not kept, and has not ended, is interrupted. */
    @Override
    public void close() {
        connection.close();
    }
}
