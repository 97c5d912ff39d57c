package laconic.cluster.member;

import akka.actor.typed.ActorRef;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import laconic.cluster.protocol.ClusterException;
import laconic.cluster.protocol.Commands;
import laconic.cluster.protocol.Control;
import laconic.cluster.wire.FrameSender;
import laconic.cluster.wire.TransportMessage;
import laconic.coding.Chunks;
import laconic.frame.CompositeBuffer;
import laconic.frame.FrameCodec;
import laconic.node.Message;
import laconic.node.Report;

/** The clients that are told of a run: each gets every report once, in order, as fast as it takes them. */
final class ReportSubscribers {

    /** What was reported before a client came. */
    interface History {

        /**
         * Tells it.
         *
         * @return the number of the first report that is still to come
         */
        long tell(Consumer<Report> told) throws IOException;
    }

    private static final class Subscriber {
        private final int number;
        private final Control.Started started;
        private final FrameCodec codec;
        private final FrameSender lane;
        /** Of the first report that this one has not got by itself. */
        private long next;

        Subscriber(int number, Control.Started started, ActorRef<Commands.Submit> client) {
            this.number = number;
            this.started = started;
            lane = new FrameSender(number, true, REPORTS_WAITING_MAX, client::tell);
            codec = new FrameCodec(started.session(), 0);
            codec.speak(started.wire());
        }

        boolean tell(Report report) {
            return frames(report).stream().allMatch(frame -> lane.send(frame, System.nanoTime()));
        }

        /** A file's chunks are read when the lane comes to them. */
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
    private int numbers;

    /** Answers a client that asks again; false where it has not asked before. */
    boolean greet(ActorRef<Commands.Submit> client) {
        Subscriber known = all.get(client);
        if (known != null) {
            client.tell(known.started);
        }
        return known != null;
    }

    /** Has a client that was told {@code started} told everything. */
    void add(ActorRef<Commands.Submit> client, Control.Started started, History earlier) throws IOException {
        Subscriber follower = new Subscriber(numbers++, started, client);
        all.put(client, follower);
        follower.next = earlier.tell(follower::tell);
    }

    void remove(ActorRef<Commands.Submit> client) {
        all.remove(client);
    }

    boolean none() {
        return all.isEmpty();
    }

    void forEach(Consumer<ActorRef<Commands.Submit>> each) {
        all.keySet().forEach(each);
    }

    /** Passes a report on; who does not take them any more hears that, and is told nothing from then on. */
    void tell(long number, Report report) {
        all.entrySet().removeIf(each -> {
            boolean slow = number >= each.getValue().next && !each.getValue().tell(report);
            if (slow) {
                String reason = "the client did not take " + REPORTS_WAITING_MAX + " reports";
                each.getKey().tell(new Control.Rejected(ClusterException.NOT_FINISHED, reason, false));
            }
            return slow;
        });
    }

    void credit(TransportMessage.Credit credit) {
        all.values().stream()
                .filter(each -> each.number == credit.from())
                .findFirst()
                .ifPresent(each -> each.lane.credit(credit.received(), System.nanoTime()));
    }

    /** Whether everybody has got everything. */
    boolean idle() {
        return all.values().stream().allMatch(each -> each.lane.idle());
    }
}
