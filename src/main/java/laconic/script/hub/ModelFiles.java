package laconic.script.hub;

import java.io.UncheckedIOException;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import laconic.compress.coding.Chunks;
import laconic.node.Report;
import laconic.script.message.LoopRequest;
import laconic.script.message.RemoteCalls;
import laconic.script.message.StepModel;

/** Fetches model files from the workers' scripts. A result is null if no worker that was asked has a model. */
final class ModelFiles {

    private final List<Integer> all;
    private final RemoteCalls calls;
    private final Supplier<Chunks.Spool> spools;

    ModelFiles(int workers, RemoteCalls calls, Supplier<Chunks.Spool> spools) {
        all = IntStream.range(0, workers).boxed().toList();
        this.calls = calls;
        this.spools = spools;
    }

    /** A peer that is about to return would answer with its own earlier model. */
    CompletableFuture<Report.ModelFile> exportLiveFirst(BitSet live, LoopRequest.Export request) {
        return export(
                all.stream()
                        .sorted(Comparator.comparing(worker -> !live.get(worker)))
                        .toList(),
                request);
    }

    CompletableFuture<StepModel> current() {
        CompletableFuture<StepModel> model = CompletableFuture.completedFuture(null);
        for (int worker : all) {
            model = model.thenCompose(
                    found -> found == null ? current(worker) : CompletableFuture.completedFuture(found));
        }
        return model;
    }

    /** A full disk fails only this request. The sink runs in the hub's events, where an exception would end the run. */
    private CompletableFuture<StepModel> current(int worker) {
        Chunks.Spool file = spools.get();
        CompletableFuture<StepModel> model = new CompletableFuture<>();
        calls.call(worker, new LoopRequest.CurrentModel(), piece -> {
                    try {
                        file.append(piece);
                    } catch (UncheckedIOException e) {
                        model.completeExceptionally(e);
                    }
                })
                .thenAccept(head -> model.complete(head == null ? null : new StepModel(head.round(), file.chunks())));
        return model;
    }

    /** Requests a model file from these workers in turn. */
    private CompletableFuture<Report.ModelFile> export(List<Integer> workers, LoopRequest.Export request) {
        if (workers.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        List<Integer> others = workers.subList(1, workers.size());
        return fetch(workers.get(0), request)
                .thenCompose(file -> file == null ? export(others, request) : CompletableFuture.completedFuture(file));
    }

    CompletableFuture<Report.ModelFile> fetch(int worker, LoopRequest<LoopRequest.Bulk> request) {
        Chunks.Spool file = spools.get();
        return calls.fetch(worker, request, file)
                .thenApply(model -> model == null ? null : new Report.ModelFile(model.round(), file.chunks()));
    }
}
