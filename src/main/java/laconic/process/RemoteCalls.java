package laconic.process;

import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import laconic.math.SeededRandomness;
import laconic.node.Message;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Timer;
import laconic.process.channel.JsonChannel;

/**
 * Remote procedure calls between the nodes of a run with training loops, independent of rounds. The hub relays calls between workers.
 *
 * <p>A caller retries its {@link Message.Call} until the {@link Message.Reply} arrives, and fetches a long result in pieces. The result is
 * null if the callee has none, is unreachable, or is silent for two minutes. Other threads than the node's may use only {@link #call}, {@link #wake} and {@link #cutOff}.
 */
public final class RemoteCalls {

    @FunctionalInterface
    public interface Handler {

        /** The result; null for none. */
        CompletableFuture<byte[]> answer(String topic, byte[] argument);
    }

    /** Wakes the node to send queued calls and finished results. */
    public static final Timer FLUSH = new Timer(Timer.Cause.CALL, 0);

    private static final Timer RETRY = new Timer(Timer.Cause.CALL, 1);

    /** Small, because the caller requests the first piece repeatedly until the result is computed. */
    private static final int FIRST_PIECE = 1 << 15;

    private static final int PIECE = 1 << 20;
    private static final int PIECE_RETRIES = 8;
    private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(2);

    private static final class Outgoing {
        private final int callee;
        private final String topic;
        private final byte[] argument;
        private final CompletableFuture<byte[]> result = new CompletableFuture<>();
        private byte[] received;
        private int offset;
        private long sent;
        private long lastReplyNanos;

        Outgoing(int callee, String topic, byte[] argument) {
            this.callee = callee;
            this.topic = topic;
            this.argument = argument;
        }
    }

    private record Caller(int node, long id) {}

    private static final class Incoming {
        private final String kind;
        private final CompletableFuture<byte[]> result;
        private boolean replyPending = true;
        private long lastCallNanos;

        Incoming(String kind, CompletableFuture<byte[]> result) {
            this.kind = kind;
            this.result = result;
        }
    }

    private final Plan plan;
    private final boolean isHub;
    private final Handler handler;
    private final Queue<Outgoing> unsent = new ConcurrentLinkedQueue<>();
    private final Map<Long, Outgoing> outgoing = new LinkedHashMap<>();
    private final Map<Caller, Incoming> incoming = new HashMap<>();
    /** Kept up to date only on the hub. A worker learns of an unreachable callee from the hub's reply. */
    private final BitSet reachable = new BitSet();

    private volatile Runnable wake = () -> {};
    private volatile boolean isCutOff;
    private long nextId;
    private boolean retryScheduled;

    /** @param process a number that no other process of this node has */
    public RemoteCalls(Plan plan, int self, long process, Handler handler) {
        this.plan = plan;
        this.handler = handler;
        isHub = self == plan.hub();
        nextId = SeededRandomness.mix(process);
        reachable.set(0, plan.hub() + 1);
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
    void cutOff() {
        isCutOff = true;
        wake();
    }

    /** Calls a node. The future completes on this node's thread. */
    public CompletableFuture<byte[]> call(int node, String topic, byte[] argument) {
        Outgoing call = new Outgoing(node, topic, argument);
        unsent.add(call);
        wake();
        return call.result;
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
        incoming.values().removeIf(call -> call.result.isDone() && out.nanos() - call.lastCallNanos > TIMEOUT_NANOS);
        if (!retryScheduled && !outgoing.isEmpty()) {
            retryScheduled = true;
            out.wakeAfter(plan.retryNanos(), RETRY);
        }
    }

    private void send(long id, Outgoing call, Outbox out) {
        call.sent = out.nanos();
        byte[] argument = call.offset == 0 ? call.argument : JsonChannel.NO_BYTES;
        int peer = isHub ? plan.hub() : call.callee;
        out.send(isHub ? call.callee : plan.hub(), new Message.Call(id, peer, call.topic, argument, call.offset));
    }

    /** Retries or times out pending calls. Returns whether the timer belongs to remote calls. */
    public boolean onTimer(Timer timer, Outbox out) {
        if (timer.equals(RETRY)) {
            retryScheduled = false;
            for (Map.Entry<Long, Outgoing> each : List.copyOf(outgoing.entrySet())) {
                Outgoing call = each.getValue();
                if (out.nanos() - call.lastReplyNanos > TIMEOUT_NANOS) {
                    complete(each.getKey(), null);
                } else if (out.nanos() - call.sent >= plan.retryNanos() * (call.offset == 0 ? 1 : PIECE_RETRIES)) {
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
                answer(new Caller(isHub ? from : call.peer(), call.id()), call, out);
            } else if (call.peer() < plan.n() && reachable.get(call.peer())) {
                out.send(call.peer(), new Message.Call(call.id(), from, call.topic(), call.argument(), call.offset()));
            } else {
                out.send(from, new Message.Reply(call.id(), call.peer(), Message.Reply.NONE, 0, JsonChannel.NO_BYTES));
            }
        } else if (message instanceof Message.Reply reply) {
            if (!isHub || reply.peer() == plan.hub()) {
                onReply(isHub ? from : reply.peer(), reply, out);
            } else if (reply.peer() < plan.n()) {
                out.send(
                        reply.peer(),
                        new Message.Reply(reply.id(), from, reply.length(), reply.offset(), reply.piece()));
            }
        }
        return message instanceof Message.Call || message instanceof Message.Reply;
    }

    private void answer(Caller caller, Message.Call call, Outbox out) {
        Incoming known = incoming.get(caller);
        boolean repeated = known != null;
        if (!repeated) {
            String kind = call.topic().split(" ")[0];
            // Drops earlier results, which may be large. A caller has only one call of a kind open at a time.
            incoming.entrySet()
                    .removeIf(each -> each.getKey().node == caller.node
                            && each.getKey().id - caller.id < 0
                            && each.getValue().kind.equals(kind)
                            && !each.getValue().replyPending);
            // A later piece of an unknown result: this process has replaced the one that had it.
            CompletableFuture<byte[]> result = call.offset() > 0
                    ? CompletableFuture.completedFuture(null)
                    : handler.answer(call.topic(), call.argument());
            known = new Incoming(kind, result);
            incoming.put(caller, known);
            result.whenComplete((bytes, e) -> wake());
        }
        known.lastCallNanos = out.nanos();
        if (known.result.isDone() || repeated) {
            reply(caller, known, call.offset(), out);
        }
    }

    private void reply(Caller caller, Incoming call, int offset, Outbox out) {
        call.replyPending = !call.result.isDone();
        byte[] result = call.replyPending || call.result.isCompletedExceptionally() ? null : call.result.join();
        int length = call.replyPending ? Message.Reply.PENDING : result == null ? Message.Reply.NONE : result.length;
        byte[] piece = offset >= length
                ? JsonChannel.NO_BYTES
                : Arrays.copyOfRange(
                        result, offset, offset + Math.min(length - offset, offset == 0 ? FIRST_PIECE : PIECE));
        int peer = isHub ? plan.hub() : caller.node;
        out.send(isHub ? caller.node : plan.hub(), new Message.Reply(caller.id, peer, length, offset, piece));
    }

    private void onReply(int author, Message.Reply reply, Outbox out) {
        Outgoing call = outgoing.get(reply.id());
        if (call == null || call.callee != author) {
            return;
        }
        call.lastReplyNanos = out.nanos();
        if (reply.length() == Message.Reply.NONE
                || call.received != null && reply.length() >= 0 && reply.length() != call.received.length) {
            complete(reply.id(), null);
        } else if (reply.length() >= 0
                && reply.offset() == call.offset
                && reply.piece().length <= reply.length() - call.offset) {
            call.received = call.received == null ? new byte[reply.length()] : call.received;
            System.arraycopy(reply.piece(), 0, call.received, call.offset, reply.piece().length);
            call.offset += reply.piece().length;
            if (call.offset == reply.length()) {
                complete(reply.id(), call.received);
            } else {
                send(reply.id(), call, out);
            }
        }
    }
}
