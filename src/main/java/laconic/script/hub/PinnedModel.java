package laconic.script.hub;

import java.util.BitSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import laconic.node.Node;
import laconic.node.Report;
import laconic.node.gossip.LoopCoordinatorNode;
import laconic.script.message.LoopRequest;
import laconic.script.message.RemotePeers;

/** Fetches and reports the last model in which all sites took part, when {@link SiteWatch} pins the checkpoints. */
final class PinnedModel {
    private final Node hub;
    private final SiteWatch sites;
    private final BiFunction<BitSet, LoopRequest.Export, CompletableFuture<Report.ModelFile>> export;
    private final Consumer<Report.ModelFile> files;

    /** Whether the run's model file is that of the pinned checkpoint; null without a pin. */
    private volatile CompletableFuture<Boolean> isWritten;

    private CompletableFuture<Boolean> mean = CompletableFuture.completedFuture(null);

    /** @param export asks the given workers first. Its result may be null */
    PinnedModel(
            Node hub,
            SiteWatch sites,
            BiFunction<BitSet, LoopRequest.Export, CompletableFuture<Report.ModelFile>> export,
            Consumer<Report.ModelFile> files) {
        this.hub = hub;
        this.sites = sites;
        this.export = export;
        this.files = files;
    }

    /** Any thread may call this. */
    boolean exists() {
        return isWritten != null;
    }

    /** @param rounds that the hub has closed. Gossiping peers go on until they have taken their mean */
    void pin(LongSupplier rounds) {
        isWritten = sites.isPinInherited()
                ? CompletableFuture.completedFuture(true)
                : fetch(rounds).thenApply(this::report);
    }

    void release() {
        isWritten = null;
    }

    /** The run ends with this model. Completes with whether its file is written. */
    CompletableFuture<Boolean> onEnd() {
        mean.complete(null);
        return isWritten;
    }

    /**
     * Gossiping peers first take their mean, unless the run ends before that. They hold the mean until its file is here, because the next
     * tick brings all steps that the scripts have taken without the site.
     */
    private CompletableFuture<Report.ModelFile> fetch(LongSupplier rounds) {
        if (!(hub instanceof LoopCoordinatorNode peers)) {
            // The site that has left may never answer, and the others would train on meanwhile.
            return export.apply(sites.presentWorkers(), new LoopRequest.Export(0, 0));
        }
        mean = RemotePeers.future(peers.wantMean(0));
        CompletableFuture<Report.ModelFile> file =
                mean.thenCompose(taken -> export.apply(peers.live(), new LoopRequest.Export(0, rounds.getAsLong())));
        peers.holdMeanUntil(RemotePeers.reply(file));
        return file;
    }

    private boolean report(Report.ModelFile file) {
        if (file != null && exists()) {
            files.accept(file);
        }
        return file != null;
    }
}
