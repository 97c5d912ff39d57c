package laconic.experiment.trial;

import java.util.ArrayList;
import java.util.List;
import laconic.experiment.Experiment;
import laconic.experiment.MethodKeys;
import laconic.experiment.Preset;
import laconic.method.EfSgd;
import laconic.method.Method;

/** Tells the user which method a run has, whether that method runs as in its paper, and what the run lacks with it. */
final class MethodNotes {

    private MethodNotes() {}

    /** Empty without a preset. */
    static List<String> of(Experiment experiment, Method method, boolean isAlone) {
        if (experiment.preset().isEmpty()) {
            return List.of();
        }
        Preset preset = experiment.preset().get();
        List<String> notes = new ArrayList<>(List.of(statement(experiment, preset, method)));
        if (experiment.hasLoop()) {
            notes.add(lacks(experiment, isAlone));
        }
        boolean mayLoseWorkers =
                experiment.hasScript() && !isAlone || !experiment.faults().none();
        if (mayLoseWorkers && preset.paper() == Preset.Paper.GRADIENTS) {
            notes.add(
                    "faults = the paper has no absent workers; if one is lost, the others go on outside the paper's analysis");
        }
        return notes;
    }

    private static String statement(Experiment experiment, Preset preset, Method method) {
        List<String> changes = changes(experiment, preset, method);
        String how = changes.isEmpty() ? "as published" : "not as published: " + String.join(", and ", changes);
        boolean hasClosure = experiment.hasLoop() && experiment.localSteps() == 0;
        return "method = " + preset.title() + " (" + preset.source() + "), " + how
                + (hasClosure ? "; it takes the closure's gradients, and replaces the script's optimizer" : "");
    }

    private static List<String> changes(Experiment experiment, Preset preset, Method method) {
        List<String> changes = new ArrayList<>();
        boolean isOfSteps = preset.paper() == Preset.Paper.LOCAL_STEPS;
        if (experiment.localSteps() > 0 && !isOfSteps) {
            changes.add("local steps take the place of gradients"
                    + (experiment.hasLoop() ? " (a loop with optimizer.step(closure) gives gradients)" : ""));
        }
        if (!preset.hasCompressorsOf(experiment)) {
            changes.add("a compressor is of another type");
        }
        if (experiment.localDelay() != 0) {
            changes.add("the workers train on while their messages travel");
        }
        if (experiment.participation().fraction() < 1 && preset.paper() != Preset.Paper.SAMPLED_GRADIENTS) {
            changes.add("a round has only some of the workers");
        }
        if (method instanceof EfSgd feedback && feedback.modelStreams().isEmpty()) {
            changes.add("the server compresses its answer with error feedback");
        }
        if (experiment.asynchronous()) {
            changes.add("the rounds are asynchronous");
        }
        if (!isOfSteps
                && !experiment.gossips()
                && MethodKeys.momentum(experiment.method().settings()) > 0) {
            changes.add("the server has momentum");
        }
        return changes;
    }

    private static String lacks(Experiment experiment, boolean isAlone) {
        List<String> off = new ArrayList<>();
        if (!isAlone) {
            off.add("a takeover by a standby");
        }
        if (!experiment.choosesSteps()) {
            off.add("the screening of updates");
        }
        if (experiment.localDelay() >= 0) {
            off.add("dealing by speed, so the slowest worker sets the pace");
        }
        return "off = " + (off.isEmpty() ? "nothing" : String.join("; ", off));
    }
}
