package laconic.actor.member;

import akka.actor.typed.ActorRef;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.stream.IntStream;
import laconic.actor.host.LocalClient;
import laconic.actor.protocol.Commands;
import laconic.actor.protocol.Control;
import laconic.actor.wire.FrameSender;
import laconic.actor.wire.TransportMessage;
import laconic.compress.coding.Chunks;
import laconic.network.ClusterException;
import laconic.network.frame.CompositeBuffer;
import laconic.network.frame.FrameCodec;
import laconic.node.Message;
import laconic.node.Report;

/** Sends a run's reports to its subscribed clients: each report once, in order, and with flow control per client. */
final class ReportSubscribers {

    /** The reports from before a client subscribed. They are read only as fast as the client takes them. */
    interface PastReports extends Closeable {

        PastReports NONE = () -> null;

        /** Null at the end. */
        Report next() throws IOException;

        /** The number of the first report that is still to come. */
        default long firstToCome() {
            return 0;
        }

        @Override
        default void close() throws IOException {
            // Nothing is open.
        }
    }

    private final class Subscriber {
        private final ActorRef<Commands.Submit> client;
        private final int number;
        private final Control.Started started;
        private final FrameCodec codec;
        private final FrameSender sender;
        /** The number of the first report that was not in this subscriber's history. */
        private final long next;
        /** Null once all of it is sent. */
        private PastReports past;
        /** The reports that wait for the end of {@link #past}. */
        private final Queue<Report> later = new ArrayDeque<>();

        Subscriber(int number, Control.Started started, ActorRef<Commands.Submit> client, PastReports past) {
            this.past = past;
            next = past.firstToCome();
            this.client = client;
            this.number = number;
            this.started = started;
            sender = new FrameSender(number, true, REPORTS_WAITING_MAX, client::tell);
            codec = new FrameCodec(started.session(), 0);
        }

        boolean deliver(Report report) {
            return past == null ? send(report) : later.size() < REPORTS_WAITING_MAX && later.add(report);
        }

        void catchUp() throws IOException {
            while (past != null && !sender.hasQueue()) {
                Report report = past.next();
                if (report != null) {
                    send(report);
                } else {
                    closePast();
                    later.forEach(this::send);
                    later.clear();
                }
            }
        }

        void closePast() {
            try (PastReports _ = past) {
                past = null;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private boolean send(Report report) {
            return frames(local.toSend(client, report)).stream()
                    .allMatch(frame -> sender.send(frame, System.nanoTime()));
        }

        /** A model file's chunks are read only when the sender reaches them. */
        private List<CompositeBuffer> frames(Report report) {
            if (report instanceof Report.ModelFile model
                    && model.content().all().size() > 1) {
                List<Chunks.Chunk> chunks = model.content().all();
                return IntStream.range(0, chunks.size())
                        .mapToObj(k ->
                                codec.encode(0, new Message.FileChunk(model.round(), k, chunks.size(), chunks.get(k))))
                        .toList();
            }
            return codec.frames(0, report, FrameSender.FRAME_BYTES_MAX);
        }
    }

    private static final int REPORTS_WAITING_MAX = 1 << 20;

    private final Map<ActorRef<Commands.Submit>, Subscriber> all = new LinkedHashMap<>();
    private final LocalClient local;
    private int numbers;

    ReportSubscribers(LocalClient local) {
        this.local = local;
    }

    /** Repeats the reply to a client that retries. Returns false for a new client. */
    boolean repeatReply(ActorRef<Commands.Submit> client) {
        Subscriber known = all.get(client);
        if (known != null) {
            client.tell(known.started);
        }
        return known != null;
    }

    /** Subscribes a client that has been sent {@code started}, and replays the history to it. */
    void add(ActorRef<Commands.Submit> client, Control.Started started, PastReports earlier) throws IOException {
        Subscriber subscriber = new Subscriber(numbers++, started, client, earlier);
        all.put(client, subscriber);
        subscriber.catchUp();
    }

    Set<ActorRef<Commands.Submit>> clients() {
        return Set.copyOf(all.keySet());
    }

    void remove(ActorRef<Commands.Submit> client) {
        Optional.ofNullable(all.remove(client)).ifPresent(Subscriber::closePast);
    }

    /** Forwards a report. A client with too many queued reports is notified and unsubscribed. */
    void deliver(long number, Report report) {
        all.entrySet().removeIf(each -> {
            boolean slow = number >= each.getValue().next && !each.getValue().deliver(report);
            if (slow) {
                each.getValue().closePast();
                String reason = "the client did not take " + REPORTS_WAITING_MAX + " reports";
                each.getKey().tell(new Control.Rejected(ClusterException.NOT_FINISHED, reason, false));
            }
            return slow;
        });
    }

    void credit(TransportMessage.Credit credit) throws IOException {
        for (Subscriber each : all.values()) {
            if (each.number == credit.from()) {
                each.sender.credit(credit.received(), System.nanoTime());
                each.catchUp();
            }
        }
    }

    /** Whether all subscribers have received all reports. */
    boolean idle() {
        return all.values().stream().allMatch(each -> each.past == null && each.sender.idle());
    }
}
