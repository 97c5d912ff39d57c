package laconic.script.message;

import java.lang.reflect.ParameterizedType;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import laconic.compress.coding.Chunks;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.Records;
import laconic.math.ModelSpan;
import laconic.math.Ranges;
import laconic.math.SeededRandomness;
import laconic.node.Message;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Timer;
import laconic.script.message.LoopRequest.Bulk;

/**
 * Remote procedure calls between the nodes of a run with training loops, independent of rounds. The hub relays calls between workers, except
 * those {@link LoopRequest.ToNeighbour}.
 *
 * <p>A caller retries its {@link Message.Call} until the {@link Message.Reply} arrives, and fetches a long result in pieces. The result is
 * null if the callee has none, is unreachable, or is silent for two minutes and {@link Plan#modelNanos}: a node
 * answers nothing while it reads or writes its checkpoint. Other threads than the node's may use only {@link #call}, {@link #wake} and {@link #cutOff}.
 */
public final class RemoteCalls {

    /** Wakes the node to send queued calls and finished results. */
    public static final Timer FLUSH = new Timer(Timer.Cause.CALL, 0);

    private static final Timer RETRY = new Timer(Timer.Cause.CALL, 1);

    /** Small, because the caller requests the first piece repeatedly until the result is computed. */
    private static final int FIRST_PIECE = 1 << 15;

    /** The most bytes of a piece. */
    public static final int PIECE = 1 << 20;

    /** A small model has smaller pieces. Its link may be too slow to carry a whole {@link #PIECE} before the time-out. */
    private static final int MODEL_PIECES = 16;

    private static final byte[] NO_BYTES = {};
    private static final int PIECE_RETRIES = 8;
    private static final long TIMEOUT_NANOS = 120_000_000_000L;

    /** Hears of each piece of a result that this node sends or gets. */
    @FunctionalInterface
    public interface Watcher {
        void onPiece(Class<?> request, int peer, boolean isSent, int index, int count, int bytes);
    }

    private static final class Outgoing {
        private final Class<?> kind;
        private final int callee;
        private final boolean isDirect;
        private final byte[] request;
        private final Consumer<byte[]> sink;
        private final List<byte[]> received = new ArrayList<>();
        private final CompletableFuture<byte[]> result = new CompletableFuture<>();
        private BooleanSupplier hasAll = () -> false;
        private int index;
        private long sent;
        private long lastReplyNanos;

        Outgoing(int callee, LoopRequest<?> request, Consumer<byte[]> sink) {
            kind = request.getClass();
            this.callee = callee;
            this.request = Records.encode(LoopRequest.class, request);
            isDirect = request instanceof LoopRequest.ToNeighbour;
            this.sink = sink == null ? received::add : sink;
        }
    }

    /** @param via the node from which the call has come: the caller, or the hub */
    private record Caller(int node, int via, long id) {}

    private static final class Incoming {
        private final Class<?> kind;
        private final CompletableFuture<List<byte[]>> result;
        private boolean replyPending = true;
        private long lastCallNanos;

        Incoming(Class<?> kind, CompletableFuture<List<byte[]>> result) {
            this.kind = kind;
            this.result = result;
        }
    }

    private final Plan plan;
    private final boolean isHub;
    private final BiFunction<Integer, LoopRequest<?>, CompletableFuture<?>> handler;
    private final Queue<Outgoing> unsent = new ConcurrentLinkedQueue<>();
    private final Map<Long, Outgoing> outgoing = new LinkedHashMap<>();
    private final Map<Caller, Incoming> incoming = new LinkedHashMap<>();
    /** Kept up to date only on the hub. A worker learns of an unreachable callee from the hub's reply. */
    private final BitSet reachable = new BitSet();

    private volatile Runnable wake = () -> {};
    private volatile boolean isCutOff;
    private volatile Watcher watcher = (_, _, _, _, _, _) -> {};
    private long nextId;
    private boolean retryScheduled;

    /** @param process a number that no other process of this node has */
    public RemoteCalls(
            Plan plan, int self, long process, BiFunction<Integer, LoopRequest<?>, CompletableFuture<?>> handler) {
        this.plan = plan;
        this.handler = handler;
        isHub = self == plan.hub();
        nextId = SeededRandomness.mix(process);
        reachable.set(0, plan.hub() + 1);
    }

    public void watchWith(Watcher next) {
        watcher = next;
    }

    /** Lets other threads wake the node from now on. */
    public void onStart(Outbox out) {
        wake = out.alarm(FLUSH);
    }

    /** Any thread may call this. */
    public void wake() {
        wake.run();
    }

    /** Completes all open and later calls with null. Any thread may call this. */
    public void cutOff() {
        isCutOff = true;
        wake();
    }

    /** Calls a node. The future completes on this node's thread. */
    public <R> CompletableFuture<R> call(int node, LoopRequest<R> request) {
        return call(node, request, null);
    }

    /** @param sink gets the pieces of a {@link Bulk}, which the result then lacks */
    public <R> CompletableFuture<R> call(int node, LoopRequest<R> request, Consumer<byte[]> sink) {
        return enqueue(new Outgoing(node, request, sink), request);
    }

    /** As {@link #call(int, LoopRequest, Consumer)}, but it requests no piece that the spool does not need. */
    public CompletableFuture<Bulk> fetch(int node, LoopRequest<Bulk> request, Chunks.Spool spool) {
        Outgoing call = new Outgoing(node, request, spool::append);
        call.hasAll = spool::isComplete;
        return enqueue(call, request);
    }

    private <R> CompletableFuture<R> enqueue(Outgoing call, LoopRequest<R> request) {
        CompletableFuture<R> result = call.result.thenApply(bytes -> decoded(resultOf(request), bytes));
        unsent.add(call);
        wake();
        return result;
    }

    @SuppressWarnings("unchecked")
    public static <R> Class<R> resultOf(LoopRequest<R> request) {
        return (Class<R>)
                ((ParameterizedType) request.getClass().getGenericInterfaces()[0]).getActualTypeArguments()[0];
    }

    /** Null for bytes that are missing, or not of this type. */
    private static <T> T decoded(Class<T> type, byte[] bytes) {
        try {
            return bytes == null || type == byte[].class ? type.cast(bytes) : Records.decode(type, bytes);
        } catch (DecodeException e) {
            return null;
        }
    }

    private static List<byte[]> pieces(Object result) {
        if (result instanceof Bulk bulk) {
            byte[] head = Records.encode(Bulk.class, new Bulk(bulk.round(), List.of()));
            return onDemand(
                    1 + bulk.pieces().size(), k -> k == 0 ? head : bulk.pieces().get(k - 1));
        }
        byte[] bytes = result instanceof byte[] raw ? raw : Records.encode(result.getClass(), result);
        IntUnaryOperator end = k -> (int) Math.max(0, Math.min(bytes.length, FIRST_PIECE + (long) k * PIECE));
        return onDemand(
                2 + Math.floorDiv(bytes.length - FIRST_PIECE - 1, PIECE),
                k -> Arrays.copyOfRange(bytes, end.applyAsInt(k - 1), end.applyAsInt(k)));
    }

    /** A vector of this length, whose spans are encoded on demand. */
    public static Bulk vector(long length, int bytesEach, Function<ModelSpan, byte[]> encoded) {
        int some = Math.clamp(length / MODEL_PIECES, FIRST_PIECE / bytesEach, PIECE / bytesEach);
        List<ModelSpan> spans = ModelSpan.all(length).pieces(some);
        return new Bulk(0, onDemand(spans.size(), k -> encoded.apply(spans.get(k))));
    }

    /** The model of a round, as little-endian numbers. */
    public static Bulk model(long round, Ranges model, boolean isFloat64) {
        int size = isFloat64 ? Double.BYTES : Float.BYTES;
        Bulk numbers = vector(model.length(), size, span -> {
            ByteBuffer bytes = ByteBuffer.allocate(size * (int) span.length()).order(ByteOrder.LITTLE_ENDIAN);
            DoubleConsumer put = isFloat64 ? bytes::putDouble : value -> bytes.putFloat((float) value);
            model.each(
                    span.from(),
                    span.to(),
                    (array, first, some, at) ->
                            Arrays.stream(array, first, first + some).forEach(put));
            return bytes.array();
        });
        return new Bulk(round, numbers.pieces());
    }

    private static List<byte[]> onDemand(int count, IntFunction<byte[]> piece) {
        return new Chunks(IntStream.range(0, count)
                        .mapToObj(k -> new Chunks.Chunk(PIECE, () -> piece.apply(k)))
                        .toList())
                .arrays();
    }

    /** Sends queued calls and finished results. */
    public void flush(Outbox out) {
        if (isCutOff) {
            onPeers(new BitSet());
        }
        for (Outgoing call = unsent.poll(); call != null; call = unsent.poll()) {
            if (reachable.get(call.callee)) {
                call.lastReplyNanos = out.nanos();
                outgoing.put(++nextId, call);
                send(nextId, call, out);
            } else {
                call.result.complete(null);
            }
        }
        incoming.forEach((caller, call) -> {
            if (call.replyPending && call.result.isDone()) {
                reply(caller, call, 0, out);
            }
        });
        incoming.values().removeIf(call -> call.result.isDone() && out.nanos() - call.lastCallNanos > timeoutNanos());
        if (!retryScheduled && !outgoing.isEmpty()) {
            retryScheduled = true;
            out.wakeAfter(plan.retryNanos(), RETRY);
        }
    }

    private long timeoutNanos() {
        return TIMEOUT_NANOS + plan.modelNanos();
    }

    private void send(long id, Outgoing call, Outbox out) {
        call.sent = out.nanos();
        byte[] request = call.index == 0 ? call.request : NO_BYTES;
        int peer = isHub ? plan.hub() : call.callee;
        out.send(isHub || call.isDirect ? call.callee : plan.hub(), new Message.Call(id, peer, request, call.index));
    }

    /** Retries or times out pending calls. Returns whether the timer belongs to remote calls. */
    public boolean onTimer(Timer timer, Outbox out) {
        if (timer.equals(RETRY)) {
            retryScheduled = false;
            for (Map.Entry<Long, Outgoing> each : List.copyOf(outgoing.entrySet())) {
                Outgoing call = each.getValue();
                if (out.nanos() - call.lastReplyNanos > timeoutNanos()) {
                    complete(each.getKey(), null);
                } else if (out.nanos() - call.sent >= plan.retryNanos() * (call.index == 0 ? 1 : PIECE_RETRIES)) {
                    send(each.getKey(), call, out);
                }
            }
        }
        return timer.cause() == Timer.Cause.CALL;
    }

    /** For the hub: updates the reachable workers, and completes calls to the others with null. */
    public void onPeers(BitSet now) {
        reachable.clear();
        reachable.or(now);
        for (Map.Entry<Long, Outgoing> each : List.copyOf(outgoing.entrySet())) {
            if (!reachable.get(each.getValue().callee)) {
                complete(each.getKey(), null);
            }
        }
    }

    private void complete(long id, byte[] result) {
        outgoing.remove(id).result.complete(result);
    }

    /** Returns whether the message is a call or a reply. */
    public boolean onMessage(int from, Message message, Outbox out) {
        if (message instanceof Message.Call call) {
            if (!isHub || call.peer() == plan.hub()) {
                answer(new Caller(from == plan.hub() ? call.peer() : from, from, call.id()), call, out);
            } else if (call.peer() < plan.n() && reachable.get(call.peer())) {
                out.send(call.peer(), new Message.Call(call.id(), from, call.request(), call.index()));
            } else {
                out.send(from, new Message.Reply(call.id(), call.peer(), Message.Reply.NONE, 0, NO_BYTES));
            }
        } else if (message instanceof Message.Reply reply) {
            if (!isHub || reply.peer() == plan.hub()) {
                onReply(from == plan.hub() ? reply.peer() : from, reply, out);
            } else if (reply.peer() < plan.n()) {
                out.send(
                        reply.peer(), new Message.Reply(reply.id(), from, reply.count(), reply.index(), reply.piece()));
            }
        }
        return message instanceof Message.Call || message instanceof Message.Reply;
    }

    private void answer(Caller caller, Message.Call call, Outbox out) {
        Incoming known = incoming.get(caller);
        boolean repeated = known != null;
        if (!repeated) {
            // A later piece of an unknown result has no request: this process has replaced the one that had it.
            LoopRequest<?> request = decoded(LoopRequest.class, call.request());
            Class<?> kind = request == null ? null : request.getClass();
            Predicate<Caller> isAlike = each -> each.node == caller.node
                    && Math.abs(each.id - caller.id) < Integer.MAX_VALUE
                    && incoming.get(each).kind == kind;
            if (request instanceof Note
                    && incoming.keySet().stream().anyMatch(isAlike.and(each -> each.id > caller.id))) {
                return; // a late copy
            }
            // Drops earlier results, which may be large. A caller has only one call of a kind open at a time.
            incoming.keySet().removeIf(isAlike.and(each -> each.id < caller.id && !incoming.get(each).replyPending));
            CompletableFuture<List<byte[]>> result = request == null
                    ? CompletableFuture.completedFuture(null)
                    : handler.apply(caller.node, request).thenApply(it -> it == null ? null : pieces(it));
            known = new Incoming(kind, result);
            incoming.put(caller, known);
            if (!result.isDone()) {
                result.whenComplete((bytes, e) -> wake());
            }
        }
        known.lastCallNanos = out.nanos();
        if (known.result.isDone() || repeated) {
            reply(caller, known, call.index(), out);
        }
    }

    private void reply(Caller caller, Incoming call, int index, Outbox out) {
        call.replyPending = !call.result.isDone();
        List<byte[]> result = call.replyPending || call.result.isCompletedExceptionally() ? null : call.result.join();
        int count = call.replyPending ? Message.Reply.PENDING : result == null ? Message.Reply.NONE : result.size();
        byte[] piece = index >= count ? NO_BYTES : result.get(index);
        if (index < count) {
            watcher.onPiece(call.kind, caller.node, true, index, count, piece.length);
        }
        int peer = isHub ? plan.hub() : caller.node;
        out.send(caller.via, new Message.Reply(caller.id, peer, count, index, piece));
    }

    private void onReply(int author, Message.Reply reply, Outbox out) {
        Outgoing call = outgoing.get(reply.id());
        if (call == null || call.callee != author) {
            return;
        }
        call.lastReplyNanos = out.nanos();
        if (reply.count() == Message.Reply.NONE) {
            complete(reply.id(), null);
        } else if (reply.index() == call.index && reply.index() < reply.count()) {
            Consumer<byte[]> sink = call.index++ == 0 ? call.received::add : call.sink;
            sink.accept(reply.piece());
            int count = call.hasAll.getAsBoolean() ? call.index : reply.count();
            watcher.onPiece(call.kind, author, false, reply.index(), count, reply.piece().length);
            if (call.index == count) {
                complete(reply.id(), Chunks.of(call.received).toBytes());
            } else {
                send(reply.id(), call, out);
            }
        }
    }
}
