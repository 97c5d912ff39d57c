package laconic.experiment.trial;

import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import laconic.compress.Compressor;
import laconic.compress.Senders;
import laconic.compress.Sparsifier;
import laconic.experiment.AggregationConfig;
import laconic.experiment.Decimal;
import laconic.experiment.Experiment;
import laconic.experiment.ExperimentKeys;
import laconic.experiment.LocalConfig;
import laconic.experiment.MethodKeys;
import laconic.experiment.Settings;
import laconic.method.GossipMethod;
import laconic.method.Method;
import laconic.method.ServerMethod;
import laconic.node.event.Count;
import laconic.objective.Problem;
import laconic.replica.Stream;
import laconic.script.process.ScriptModel;

/** Writes the notes and warnings that are printed before a {@link Trial} runs, such as computed step sizes and memory needs. */
final class TrialNotes {

    /** The theory's consensus step is far below this for the size of a script's model. */
    private static final double CONSENSUS_STEP_MIN = 0.002;

    private TrialNotes() {}

    /** As {@link Trial#headline}. A loop has its own optimizer, which the method's name would hide. */
    static String headline(Experiment experiment, int n, long dimension) {
        boolean script = experiment.hasScript();
        return experiment.name() + ": " + (experiment.hasLoop() ? "" : experiment.methodName() + " on ")
                + (script ? experiment.script().getFileName() : experiment.problemName()) + ", "
                + (experiment.workersMin() < n ? experiment.workersMin() + " to " : "") + n
                + (experiment.gossips() ? " peer" : " worker") + (n == 1 ? ", " : "s, ")
                + (script ? Count.of(dimension, "parameter") : "d = " + dimension) + ", seed " + experiment.seed();
    }

    private static String disk(Experiment experiment, Workload workload, boolean isAlone) {
        boolean hasCheckpoints = !isAlone && (experiment.slices() > 0 || experiment.gossips());
        DiskPlan plan = DiskPlan.of(
                experiment,
                workload.problem().size(),
                workload.script().map(it -> it.description().moments()),
                hasCheckpoints,
                isAlone ? workload.problem().n() : 1);
        return "up to " + MemoryPlan.size(plan.peak()) + (isAlone ? "" : " on a machine with one worker")
                + (workload.script().isEmpty() ? " and Adam" : "")
                + (hasCheckpoints ? "" : ", besides the run's checkpoint");
    }

    /** As {@link Trial#notes}. */
    static List<String> computed(Experiment experiment, Method method, Workload workload) {
        Problem problem = workload.problem();
        Optional<ScriptModel> script = workload.script();
        boolean isAlone = script.filter(ScriptModel::isAlone).isPresent();
        List<String> notes = new ArrayList<>(MethodNotes.of(experiment, method, isAlone));
        for (Settings settings :
                List.of(experiment.problem().settings(), experiment.method().settings())) {
            settings.notes().forEach((key, note) -> notes.add(key + " = " + settings.textOf(key) + " (" + note + ")"));
        }
        if (script.filter(it -> it.description().ownPace()).isPresent() && AggregationConfig.isLeftOut(experiment)) {
            notes.add(
                    "aggregation = mean (the method's default; with method.aggregation = split the workers' steps add up)");
        }
        if (experiment.gossips() && experiment.hasScript()) {
            notes.addAll(ofGossip(experiment));
        }
        Senders senders = experiment.senders();
        if (!senders.equals(Senders.ALL)) {
            notes.add("senders = " + senders.count() + " of " + senders.workers()
                    + " workers in each round (they rotate, and all train)");
        }
        String mode = experiment.settings().notes().get(ExperimentKeys.MODE.name());
        if (mode != null) {
            notes.add("mode." + mode);
        }
        script.ifPresent(it -> notes.add("script = " + it.processes().describeResources()));
        if (RangeRules.applies(experiment, problem.size())) {
            notes.add("range = " + experiment.range() + " (the model is compressed in pieces of so many parameters)");
        }
        Optional.ofNullable(RangeRules.note(experiment, problem.size())).ifPresent(notes::add);
        workload.memory()
                .map(it -> SliceMemory.of(experiment, method, workload)
                        .map(SliceMemory::text)
                        .orElseGet(() -> isAlone ? it.inOneJvm() : it.onCluster()))
                .ifPresent(need -> notes.add("memory = " + need));
        if (experiment.hasLoop() && workload.memory().isPresent()) {
            notes.add("disk = " + disk(experiment, workload, isAlone));
        }
        IntSummaryStatistics rows = IntStream.range(0, problem.n())
                .map(i -> problem.local(i).rows())
                .summaryStatistics();
        if (rows.getMax() > rows.getMin() + 1) {
            notes.add("workers hold " + rows.getMin() + " to " + rows.getMax()
                    + " samples each, and count "
                    + (IntStream.range(0, problem.n()).allMatch(i -> problem.weight(i) == 1) ? "alike" : "by them")
                    + " in the loss");
        }
        double optimum = experiment.optimum().value();
        if (!Double.isNaN(optimum) || !experiment.hasScript()) { // Nobody expects the optimum of a script's model.
            notes.add("optimum = " + (Double.isNaN(optimum) ? "unknown" : Decimal.exact(optimum)) + " ("
                    + workload.optimumNote() + ")");
        }
        return notes;
    }

    private static List<String> ofGossip(Experiment experiment) {
        Settings method = experiment.method().settings();
        String step = MethodKeys.CONSENSUS_STEP.name();
        String gossip = "gossip = " + experiment.methodName() + ", topology "
                + experiment.topology().name()
                + (method.has(MethodKeys.CONSENSUS_STEP) ? ", consensus step " + method.textOf(step) : "");
        String rule = AggregationConfig.splits(experiment)
                ? "aggregation = split (each peer lengthens its flat steps; method.aggregation = mean gives Choco-SGD as published)"
                : "aggregation = mean (Choco-SGD as published)";
        List<String> notes = new ArrayList<>(List.of(gossip));
        if (experiment.gossipsInFragments()) {
            notes.add(rule);
        }
        if (experiment.hasOwnData()) {
            notes.add("with data=\"own\", each site's model reaches its neighbours"
                    + (experiment.gossipsInFragments()
                            ? ""
                            : ", and the run keeps no earlier model if a site is absent"));
        }
        return notes;
    }

    /** As {@link Trial#warnings}. */
    static List<String> warnings(Experiment experiment, Problem problem, Method method) {
        List<String> warnings = new ArrayList<>(problem.cautions());
        experiment
                .settings()
                .obsoleteKeys()
                .forEach(key -> warnings.add("The key " + key + " of an earlier release has no effect any more."));
        double gap = experiment.stop().gap();
        double rounding = Math.ulp(experiment.optimum().value());
        if (gap > 0 && gap < rounding) {
            warnings.add(String.format(
                    Locale.ROOT,
                    "stop.gap = %.3g is below the rounding error of the loss near the optimum, %.1g.",
                    gap,
                    rounding));
        }
        String local = LocalConfig.caution(experiment.settings());
        if (local != null) {
            warnings.add(local);
        }
        if (experiment.gossips() && experiment.hasScript() && problem.n() == 1) {
            warnings.add("A single peer has nobody to gossip with, and trains alone.");
        }
        Settings how = experiment.method().settings();
        double consensus = how.has(MethodKeys.CONSENSUS_STEP)
                ? how.get(MethodKeys.CONSENSUS_STEP).orElse(1)
                : 1;
        if (experiment.hasScript() && consensus < CONSENSUS_STEP_MIN) {
            warnings.add(String.format(
                    Locale.ROOT,
                    "With a consensus step of %.2g the peers hardly mix. For signs, set method.consensus-step = 0.45.",
                    consensus));
        }
        List<Stream> streams =
                method instanceof ServerMethod server ? server.streams() : List.of(((GossipMethod) method).stream());
        if (streams.stream().anyMatch(TrialNotes::sendsAll)) {
            warnings.add("A compressor picks all " + problem.size()
                    + " coordinates, so nothing is compressed: its k or ratio is too large.");
        }
        return warnings;
    }

    private static boolean sendsAll(Stream stream) {
        int all = stream.width();
        return all > 1
                && stream.compressor() instanceof Sparsifier picks
                && (picks instanceof Compressor.Contractive some
                        ? some.alpha(all) == 1
                        : ((Compressor.Unbiased) picks).omega(all) == 0);
    }
}
