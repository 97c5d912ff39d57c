package laconic.cluster.member;

import java.io.IOException;
import laconic.coding.Chunks;
import laconic.node.ModelRetention;
import laconic.node.Report;
import laconic.node.Row;
import laconic.store.StoredModels;

/**
 * The models that a server stores of a run: the newest one, and those that {@code keep} names. Each is a file. The run's log has an
 * empty {@link Report.ModelFile} in its place.
 */
final class ServerModels {

    private static final long NONE = -1;

    private final StoredModels files;
    private final ModelRetention keep;
    private long newest = NONE;
    private Row best;
    /** The best one's round when the server's state was last stored: a successor may return to that state. */
    private long bestOfState = NONE;

    private boolean pruned = true;

    ServerModels(StoredModels files, ModelRetention keep) {
        this.files = files;
        this.keep = keep;
    }

    /** Stores a model. Returns what the log gets. */
    Report.ModelFile store(Report.ModelFile model) throws IOException {
        files.put(model.round(), model.content());
        newest = model.round();
        pruned = false;
        return new Report.ModelFile(model.round(), new byte[0]);
    }

    /** Takes a row. Its model has come before it. */
    void evaluated(Row row) {
        best = keep.best() != null && keep.best().isBetter(row, best) ? row : best;
    }

    /** The server's state has been stored. */
    void persisted() {
        long round = best == null ? NONE : best.round();
        pruned &= bestOfState == round || newest == NONE;
        bestOfState = round;
    }

    /** Removes the models that nobody needs any more. */
    void prune() throws IOException {
        if (!pruned) {
            files.retain(round -> round == newest
                    || keep.takes(round)
                    || round == bestOfState
                    || best != null && round == best.round());
            pruned = true;
        }
    }

    /** A report of the log with its model, if it stands for one; null if that model has been removed. */
    static Report completed(Report report, StoredModels files) throws IOException {
        if (report instanceof Report.ModelFile model && model.content().length() == 0) {
            Chunks content = files.get(model.round());
            return content == null ? null : new Report.ModelFile(model.round(), content);
        }
        return report;
    }
}
