package laconic.process;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import laconic.coding.DecodeException;
import laconic.coding.Saved;
import laconic.node.Message;
import laconic.node.News;
import laconic.node.Node;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.Timer;

/** A worker or peer with a training loop. Beside its rounds it carries the loop's {@link Calls} and reports, and ends the script. */
public final class LoopNode implements Node {

    /**
     * What a loop must know of its run.
     *
     * @param process a number that no other process of this worker has
     * @param returning whether the run has begun without this process
     * @param sampled whether the run asks only some workers in a round
     * @param firstRound 0, or -1 for a method with a dense start
     * @param keepsEnd whether the run can get more rounds after its end
     */
    public record Terms(long process, boolean returning, boolean sampled, int firstRound, boolean keepsEnd) {}

    private final Node node;
    private final ModelProcesses processes;
    private final int worker;
    private final Plan plan;
    private final Terms terms;
    private final Calls calls;
    /** Work of the script for which the hub waits, and of which the host has not been told. */
    private final List<CompletableFuture<?>> work = new ArrayList<>();

    private Loop loop;
    private boolean refused;

    public LoopNode(Node node, ModelProcesses processes, int worker, Plan plan, Terms terms) {
        this.node = node;
        this.processes = processes;
        this.worker = worker;
        this.plan = plan;
        this.terms = terms;
        calls = new Calls(plan, worker, terms.process, this::answer);
    }

    private CompletableFuture<byte[]> answer(String topic, byte[] argument) {
        String[] words = topic.split(" ");
        return switch (words[0]) {
            case LoopHub.END ->
                calls.call(plan.hub(), LoopHub.MODEL, Lines.NO_BYTES)
                        .thenCompose(model -> awaited(
                                model == null
                                        ? loop.abort("the final model did not arrive")
                                        : loop.end(Floats.of(model), Long.parseLong(words[1]), terms.keepsEnd)))
                        .thenApply(Ending::bytes);
            case LoopHub.ABORT -> awaited(loop.abort("")).thenApply(Ending::bytes);
            case LoopHub.EXPORT ->
                awaited(loop.newestModel(Long.parseLong(words[1]))).thenApply(LoopNode::bytes);
            default -> loop.answer(topic, argument);
        };
    }

    private <T> CompletableFuture<T> awaited(CompletableFuture<T> result) {
        work.add(result);
        return result;
    }

    private static byte[] bytes(Report.ModelFile model) {
        return model == null
                ? null
                : ByteBuffer.allocate(Long.BYTES + model.file().length)
                        .putLong(model.round())
                        .put(model.file())
                        .array();
    }

    /** The result of {@link LoopHub#EXPORT}. */
    static Report.ModelFile modelFile(byte[] bytes) {
        return new Report.ModelFile(
                ByteBuffer.wrap(bytes).getLong(), Arrays.copyOfRange(bytes, Long.BYTES, bytes.length));
    }

    @Override
    public void onStart(Outbox out) {
        calls.onStart(out);
        on(out, () -> node.onStart(out));
    }

    @Override
    public void onMessage(int from, Message message, Outbox out) {
        on(out, () -> {
            if (!calls.onMessage(from, message, out)) {
                node.onMessage(from, message, out);
            }
        });
    }

    @Override
    public void onTimer(Timer timer, Outbox out) {
        on(out, () -> {
            if (!calls.onTimer(timer, out)) {
                node.onTimer(timer, out);
            }
        });
    }

    @Override
    public void onPeers(BitSet reachable, Outbox out) {
        on(out, () -> node.onPeers(reachable, out));
    }

    /** Reports go first: the event may send what ends the run. */
    private void on(Outbox out, Runnable event) {
        if (loop == null) {
            loop = processes.loop(worker);
            loop.joins(calls, terms);
        }
        report(out);
        String refusal = loop.refusal();
        if (refusal != null && !refused) {
            refused = true;
            calls.call(plan.hub(), LoopHub.REFUSE, refusal.getBytes(StandardCharsets.UTF_8));
            calls.flush(out);
        }
        event.run();
        work.forEach(each -> out.wakeOnNews(news(each), Calls.FLUSH));
        work.clear();
        report(out);
        calls.flush(out);
    }

    private void report(Outbox out) {
        for (Report.Script report = loop.nextReport(); report != null; report = loop.nextReport()) {
            out.report(report);
        }
    }

    private static News news(CompletableFuture<?> work) {
        return new News() {
            @Override
            public void onNews(Runnable news) {
                work.whenComplete((result, e) -> news.run());
            }

            @Override
            public void await() {
                work.handle((result, e) -> result).join();
            }
        };
    }

    @Override
    public Saved save() {
        return node.save();
    }

    @Override
    public void restore(Saved snapshot, List<Saved> entries) throws DecodeException {
        node.restore(snapshot, entries);
    }
}
