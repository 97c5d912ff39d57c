package laconic.report;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import laconic.node.ModelRetention;
import laconic.node.Report;
import laconic.node.Row;
import laconic.report.directory.AtomicFile;
import laconic.report.directory.ModelFiles;
import laconic.trial.Trial;

/** The models of a run as files: the last one, and those that {@code keep} names. */
final class SavedModels {

    private static final String BEST = "model-best";

    private final Path directory;
    private final Trial trial;
    private final ModelRetention keep;
    /** Of the best model that is there; null for none. */
    private Row best;

    private Report.ModelFile newest;

    SavedModels(Path directory, Trial trial) {
        this.directory = directory;
        this.trial = trial;
        keep = trial.experiment().keep();
    }

    /** A row that was recorded before, with its model. Returns whether it is the best so far. */
    boolean saw(Row row) {
        boolean better = keep.best() != null && keep.best().isBetter(row, best);
        best = better ? row : best;
        return better;
    }

    /** A model, whose row comes next. A script's is a file that it has written itself. */
    void take(Report.ModelFile model) throws IOException {
        newest = model;
        if (trial.experiment().hasScript()) {
            write("model");
        }
    }

    /** The round of the newest model; -1 for none. */
    long round() {
        return newest == null ? -1 : newest.round();
    }

    /** Keeps the model of a row, if it is to be kept. */
    void keep(Row row) throws IOException {
        if (newest == null || newest.round() != row.round()) {
            return;
        }
        if (keep.takes(row.round())) {
            write("model-" + row.round());
        }
        if (saw(row)) {
            write(BEST);
        }
    }

    /** The last model of a run. */
    void end(Report.Finished end) throws IOException {
        if (!trial.experiment().hasScript()) {
            ModelFiles.write(directory, end.model(), trial.layers());
        }
    }

    private void write(String name) throws IOException {
        Path file = directory.resolve(file(name));
        if (trial.experiment().hasScript()) {
            AtomicFile.write(file, out -> {
                for (byte[] chunk : newest.content().arrays()) {
                    out.write(chunk);
                }
            });
        } else {
            ModelFiles.writeNpz(file, newest.numbers(), trial.layers());
        }
    }

    private String file(String name) {
        return name + (trial.experiment().hasScript() ? ".safetensors" : ".npz");
    }

    /** Which model is the best, and how good it is; null where none is kept. */
    Map<String, Object> best() {
        if (best == null) {
            return null;
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("file", file(BEST));
        fields.put("round", best.round());
        fields.put("metric", keep.best().column());
        fields.put("value", best.get(keep.best().column()));
        return fields;
    }
}
