package laconic.report;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import laconic.experiment.trial.Trial;
import laconic.node.ModelRetention;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.event.RunEvent;
import laconic.report.directory.ModelFiles;
import laconic.report.directory.ScriptModelFiles;

/** Writes a run's model files: the last model, and the best or periodic ones that the section {@code keep} requests. */
final class SavedModels {

    private static final String BEST = "model-best";

    private final Path directory;
    private final Trial trial;
    private final ModelRetention keep;
    /** The row of the best saved model; null for none. */
    private Row best;

    private Report.ModelFile newest;

    SavedModels(Path directory, Trial trial) {
        this.directory = directory;
        this.trial = trial;
        keep = trial.experiment().keep();
    }

    /** Registers a row whose model is already handled. Returns whether it is the best so far. */
    boolean updateBest(Row row) {
        boolean better = keep.best() != null && keep.best().isBetter(row, best);
        best = better ? row : best;
        return better;
    }

    /** Receives the model of the next row. A script's model is a file that the script wrote. */
    void take(Report.ModelFile model) throws IOException {
        if (model.isEarlier()) {
            new ScriptModelFiles(directory.resolve(RunEvent.LossRise.EARLIER_MODEL)).write(model.content());
            return;
        }
        newest = model;
        if (trial.experiment().hasScript()) {
            ScriptModelFiles.in(directory).write(model.content());
        }
    }

    /** The round of the newest model; -1 for none. */
    long round() {
        return newest == null ? -1 : newest.round();
    }

    /** Saves the row's model if the retention settings ask for it. */
    void keep(Row row) throws IOException {
        if (newest == null || newest.round() != row.round()) {
            return;
        }
        if (keep.isPeriodic(row.round())) {
            write("model-" + row.round());
        }
        if (updateBest(row)) {
            write(BEST);
        }
    }

    /** Saves the run's last model. */
    void end(Report.Finished end) throws IOException {
        if (!trial.experiment().hasScript()) {
            ModelFiles.write(directory, end.model(), trial.sharedProblem().layers());
        }
    }

    private void write(String name) throws IOException {
        Path file = directory.resolve(file(name));
        if (trial.experiment().hasScript()) {
            new ScriptModelFiles(file).writeCopy(newest.content());
        } else {
            ModelFiles.writeNpz(file, newest.numbers(), trial.sharedProblem().layers());
        }
    }

    private String file(String name) {
        return name + (trial.experiment().hasScript() ? ".safetensors" : ".npz");
    }

    /** The best model's round and score; null if none is retained. */
    Map<String, Object> best() {
        if (best == null) {
            return null;
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put(
                "file",
                new ScriptModelFiles(directory.resolve(file(BEST)))
                        .path()
                        .getFileName()
                        .toString());
        fields.put("round", best.round());
        fields.put("metric", keep.best().column());
        fields.put("value", best.get(keep.best().column()));
        return fields;
    }
}
