package laconic.actor.member;

import java.io.IOException;
import laconic.compress.coding.Chunks;
import laconic.node.ModelRetention;
import laconic.node.Report;
import laconic.node.Row;
import laconic.store.StoredModels;

/**
 * Stores a run's model files at the server, and retains only the newest one and those that the {@code keep} setting selects. The run's log
 * has an empty {@link Report.ModelFile} as a placeholder for each.
 */
final class ServerModels {

    private static final long NONE = -1;

    private final StoredModels files;
    private final ModelRetention retention;
    private long newest = NONE;
    private Row best;
    /** The best model's round when the server's state was last stored: a restarted server may return to that state. */
    private long bestOfState = NONE;

    private boolean pruned = true;

    ServerModels(StoredModels files, ModelRetention retention) {
        this.files = files;
        this.retention = retention;
    }

    /** Stores a model. Returns its placeholder for the log. */
    Report.ModelFile store(Report.ModelFile model) throws IOException {
        files.put(model.round(), model.content());
        newest = model.isEarlier() ? newest : model.round();
        pruned = false;
        return new Report.ModelFile(model.round(), new byte[0]);
    }

    /** Tracks the best row. A row's model is stored before the row arrives. */
    void evaluated(Row row) {
        best = retention.best() != null && retention.best().isBetter(row, best) ? row : best;
    }

    /** Call after the server's state has been stored. */
    void persisted() {
        long round = best == null ? NONE : best.round();
        pruned &= bestOfState == round || newest == NONE;
        bestOfState = round;
    }

    /** Deletes the models that are no longer needed. */
    void prune() throws IOException {
        if (!pruned) {
            files.retain(round -> round == newest
                    || round == Report.ModelFile.EARLIER
                    || retention.isPeriodic(round)
                    || round == bestOfState
                    || best != null && round == best.round());
            pruned = true;
        }
    }

    /** Replaces a placeholder with its model, or with null if the model was deleted. Returns other reports unchanged. */
    static Report completed(Report report, StoredModels files) throws IOException {
        if (report instanceof Report.ModelFile model && model.content().length() == 0) {
            Chunks content = files.get(model.round());
            return content == null ? null : new Report.ModelFile(model.round(), content);
        }
        return report;
    }
}
