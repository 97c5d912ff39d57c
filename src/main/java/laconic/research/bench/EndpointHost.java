package laconic.research.bench;

import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import laconic.compress.coding.DecodeException;
import laconic.network.frame.CompositeBuffer;
import laconic.network.frame.FrameCodec;
import laconic.network.routing.Endpoint;
import laconic.node.Message;
import laconic.node.Node;
import laconic.node.NodeFuture;
import laconic.node.Outbox;
import laconic.node.Report;
import laconic.node.Timer;

/** Runs a node on one thread, and carries its frames over a real endpoint. It stands in for an actor, which would need a cluster member. */
final class EndpointHost implements Outbox, Endpoint.Receiver {

    private final ScheduledExecutorService thread =
            new ScheduledThreadPoolExecutor(1, new ThreadPoolExecutor.DiscardPolicy());
    private final CompletableFuture<Node> node = new CompletableFuture<>();
    private final long began = System.nanoTime();
    private final int self;
    private final Endpoint endpoint;
    private final List<String> endpoints;
    private final FrameCodec codec;
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong received = new AtomicLong();

    /**
     * Events wait until {@link #start}.
     *
     * @param endpoints each node's endpoint; the hub's is the last
     */
    EndpointHost(int self, Endpoint endpoint, List<String> endpoints) {
        this.self = self;
        this.endpoint = endpoint;
        this.endpoints = endpoints;
        codec = new FrameCodec(1, endpoints.size() - 1);
        after(0, () -> node.join().onStart(this));
        endpoint.attach(member(self), this);
    }

    private String member(int number) {
        return endpoints.get(number) + ":" + number;
    }

    void start(Node hosted) {
        node.complete(hosted);
    }

    /** As a machine that is killed. */
    void kill() {
        thread.shutdownNow();
        endpoint.close();
    }

    /** Runs an event on the node's thread. A failure ends the process, so that the benchmark prints no figure. */
    void after(long nanos, Runnable event) {
        thread.schedule(
                () -> {
                    try {
                        event.run();
                    } catch (RuntimeException | Error e) {
                        e.printStackTrace();
                        System.exit(1);
                    }
                },
                nanos,
                TimeUnit.NANOSECONDS);
    }

    void onPeers(BitSet reachable) {
        after(0, () -> node.join().onPeers(reachable, this));
    }

    /** The bytes of the frames to other endpoints. */
    long sent() {
        return sent.get();
    }

    long received() {
        return received.get();
    }

    @Override
    public void onAkka(String from, byte[] bytes) {
        throw new IllegalStateException("the benchmark has no cluster members");
    }

    @Override
    public void onFrame(String from, String actor, CompositeBuffer frame, Runnable taken) {
        received.addAndGet(from.equals(endpoint.name()) ? 0 : frame.length());
        after(0, () -> {
            taken.run();
            try {
                FrameCodec.Envelope envelope = codec.decode(self, frame);
                node.join().onMessage(envelope.from(), envelope.message(), this);
            } catch (DecodeException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    @Override
    public void send(int to, Message message) {
        CompositeBuffer frame = codec.encode(self, to, message);
        sent.addAndGet(endpoints.get(to).equals(endpoint.name()) ? 0 : frame.length());
        endpoint.sendFrame(member(to), "node", frame, hasLeft -> {});
    }

    @Override
    public void wakeAfter(long nanos, Timer timer) {
        after(nanos, () -> node.join().onTimer(timer, this));
    }

    @Override
    public void wakeWhenDone(NodeFuture future, Timer timer) {
        future.whenDone(alarm(timer));
    }

    @Override
    public Runnable alarm(Timer timer) {
        return () -> wakeAfter(0, timer);
    }

    @Override
    public void report(Report report) {
        if (report instanceof Report.Finished end) {
            throw new IllegalStateException("the run has " + end.ending());
        }
    }

    @Override
    public long nanos() {
        return System.nanoTime() - began;
    }

    @Override
    public long wireBytes() {
        return sent() + received();
    }
}
