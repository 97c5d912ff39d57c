package laconic.script.worker;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import laconic.script.message.LoopRequest;
import laconic.script.message.LoopRequest.Buffers;
import laconic.script.message.RemoteCalls;

/** A worker's calls to the other workers' scripts, as at a meeting. Loops of one machine call each other directly, also while their nodes are busy. */
public final class Peers {

    private final int workers;
    private final Loop own;
    private final IntFunction<? extends Loop> local;
    private final KeyedValues<CompletableFuture<byte[]>> gathered = new KeyedValues<>();
    private final Map<Buffers, CompletableFuture<byte[]>> means = new HashMap<>();
    private final MomentPool pool = new MomentPool();
    private volatile byte[] postedMoments;
    private volatile CompletableFuture<byte[]> commonMoments = CompletableFuture.completedFuture(null);
    private volatile RemoteCalls calls;

    /** @param local finds a worker's loop on this machine; else it returns null */
    public Peers(int workers, Loop own, IntFunction<? extends Loop> local) {
        this.workers = workers;
        this.own = own;
        this.local = local;
    }

    public void connect(RemoteCalls ofNode) {
        calls = ofNode;
    }

    /** Empty in a run that release 467f363 began, whose loops have no node. */
    public Optional<RemoteCalls> node() {
        return Optional.ofNullable(calls);
    }

    public <R> CompletableFuture<R> call(int worker, LoopRequest<R> request) {
        Loop loop = local.apply(worker);
        return loop != null
                ? loop.peers().answer(request).thenApply(RemoteCalls.resultOf(request)::cast)
                : calls == null ? CompletableFuture.completedFuture(null) : calls.call(worker, request);
    }

    /** The result of the first worker that has one. */
    public <R> CompletableFuture<R> first(LoopRequest<R> request) {
        return first(0, worker -> call(worker, request));
    }

    public <R> CompletableFuture<R> first(int from, IntFunction<CompletableFuture<R>> ask) {
        return from == workers
                ? CompletableFuture.completedFuture(null)
                : ask.apply(from)
                        .thenCompose(it -> it == null ? first(from + 1, ask) : CompletableFuture.completedFuture(it));
    }

    public <R> List<CompletableFuture<R>> each(LoopRequest<R> request) {
        return IntStream.range(0, workers)
                .mapToObj(other -> call(other, request))
                .toList();
    }

    public <R> CompletableFuture<List<R>> all(LoopRequest<R> request) {
        List<CompletableFuture<R>> results = each(request);
        return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
                .thenApply(
                        done -> results.stream().map(each -> each.getNow(null)).toList());
    }

    CompletableFuture<?> answer(LoopRequest<?> request) {
        return switch (request) {
            case LoopRequest.ToScript<?> it -> own.answer(it);
            case LoopRequest.PostedMoments _ -> CompletableFuture.completedFuture(postedMoments);
            case LoopRequest.CommonMoments it ->
                call(it.worker(), new LoopRequest.PostedMoments())
                        .thenApply(codes -> codes == null ? new byte[0] : pool.exchange(it, codes));
            case LoopRequest.Gather it -> gather(it);
            case LoopRequest.Mean it -> average(it.of());
            case LoopRequest.ToHub<?> _,
                    LoopRequest.OfHub<?> _,
                    LoopRequest.ToNeighbour<?> _,
                    LoopRequest.PeerModel _ -> CompletableFuture.completedFuture(null);
        };
    }

    /** Sends this site's second moments to the {@link MomentPool}, while the script trains on. */
    public void postMoments(LoopRequest.CommonMoments request, byte[] codes) {
        postedMoments = codes;
        commonMoments = first(request);
    }

    /** The answer to the last post. Without {@code waits}, a question mark while the answer is on its way. */
    public CompletableFuture<byte[]> commonMoments(boolean waits) {
        return waits || commonMoments.isDone() ? commonMoments : CompletableFuture.completedFuture(new byte[] {'?'});
    }

    /** All workers' present values, as a JSON list. */
    public CompletableFuture<byte[]> values(LoopRequest.Value request) {
        return all(request)
                .thenApply(values -> values.stream()
                        .map(each -> each == null ? "null" : new String(each, StandardCharsets.UTF_8))
                        .collect(Collectors.joining(",", "[", "]"))
                        .getBytes(StandardCharsets.UTF_8));
    }

    private synchronized CompletableFuture<byte[]> gather(LoopRequest.Gather request) {
        Object key = request.isBrief() ? request.of() : request.of().key();
        if (gathered.get(key) == null) {
            gathered.put(key, values(request.of()), request.isBrief());
        }
        return gathered.get(key);
    }

    private synchronized CompletableFuture<byte[]> average(Buffers of) {
        means.keySet().removeIf(each -> each.which() == of.which() && each.round() < of.round() - 1);
        return means.computeIfAbsent(of, absent -> all(of).thenApply(BufferMean::of));
    }

    public CompletableFuture<byte[]> mean(long round, Buffers.Which which) {
        return first(new LoopRequest.Mean(new Buffers(round, which)));
    }
}
