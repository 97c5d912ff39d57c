package laconic.experiment.trial;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import laconic.experiment.AggregationConfig;
import laconic.experiment.Experiment;
import laconic.experiment.ExperimentKeys;
import laconic.experiment.FaultsConfig;
import laconic.experiment.KeepConfig;
import laconic.experiment.Key;
import laconic.experiment.LocalConfig;
import laconic.experiment.LoopMethod;
import laconic.experiment.MeasureConfig;
import laconic.experiment.OptimumCache;
import laconic.experiment.OptimumConfig;
import laconic.experiment.Part;
import laconic.experiment.Place;
import laconic.experiment.Problems;
import laconic.experiment.ProcessProblem;
import laconic.experiment.Recipe;
import laconic.experiment.ScriptKind;
import laconic.experiment.Settings;
import laconic.experiment.SliceRules;
import laconic.experiment.StopConfig;
import laconic.experiment.Topologies;
import laconic.math.Randomness;
import laconic.math.SeededRandomness;
import laconic.method.GossipMethod;
import laconic.method.Method;
import laconic.method.ServerMethod;
import laconic.method.SummedGossip;
import laconic.method.topology.Mixing;
import laconic.method.topology.MixingMatrix;
import laconic.node.Plan;
import laconic.node.RetryBounds;
import laconic.node.gossip.CoordinatorNode;
import laconic.node.slice.SliceLayout;
import laconic.node.slice.Slices;
import laconic.objective.Problem;
import laconic.process.Scripts;
import laconic.process.Work;
import laconic.script.choice.RoundSettings;
import laconic.script.process.ScriptModel;
import laconic.script.process.ScriptSetup;

/** Builds a {@link Trial} from an experiment: loads the data, creates method and topology, and refuses combinations that do not fit. */
final class TrialAssembler {

    private static final long RETRY_LEAST_NANOS = 50_000_000L;

    /** The base retry time-out in real time, where messages are normally not lost. */
    private static final long RETRY_NANOS = 2_000_000_000L;

    /** The longest retry time-out, unless the model is very large. Broken connections are detected at once. */
    private static final long RETRY_MOST_NANOS = 600_000_000_000L;

    /** One bit's time at 10 Mbit/s. */
    private static final long SLOW_BIT_NANOS = 100;

    private TrialAssembler() {}

    static Trial of(Experiment read, Experiment ifServed, Path cache, Scripts scripts) {
        Experiment experiment = ProcessProblem.evaluating(read, scripts);
        int n = experiment.workers();
        Part<Problems.Builder> part = experiment.problem();
        if (part.name().equals(ProcessProblem.NAME) && experiment.settings().get(ExperimentKeys.DATA_SEED) != null) {
            throw place(experiment, ExperimentKeys.DATA_SEED)
                    .refuse("is for data that Laconic has; a script's are split by seed, or in their order");
        }
        Problems.Given given = new Problems.Given(
                n,
                experiment.settings().place(ExperimentKeys.WORKERS),
                experiment.directory(),
                experiment.seed(),
                new SeededRandomness(experiment.dataSeed(), n),
                experiment.gossips(),
                LocalConfig.rounds(experiment),
                experiment.preset().isPresent(),
                scripts,
                experiment.range() == 0 ? ScriptSetup.RANGE : Math.min(experiment.range(), ScriptSetup.RANGE),
                experiment.evaluateEvery(),
                experiment.wire());
        Problems.Made made = part.entry().builder().make(part.settings(), given);
        return of(experiment, ifServed == null ? null : ProcessProblem.evaluating(ifServed, scripts), cache, made);
    }

    /** As {@link Trial#withSlicesOf}. */
    static Trial withSlicesOf(Experiment read, Trial earlier) {
        Experiment experiment = ProcessProblem.evaluating(read, null);
        Problems.Made made = new Problems.Made(
                earlier.sharedProblem(),
                earlier.experiment().problem().settings(),
                earlier.script().orElseThrow(),
                null);
        return of(experiment, null, null, ProcessProblem.following(made, experiment));
    }

    private static Trial of(Experiment asked, Experiment ifServed, Path cache, Problems.Made first) {
        int n = asked.workers();
        Randomness randomness = new SeededRandomness(asked.seed(), n);
        Experiment experiment = asked;
        Problems.Made made = first;
        ScriptModel script = made.script();
        try {
            if (ifServed != null
                    && script != null
                    && (!script.description().loop() || script.description().countsBatches())) {
                experiment = ifServed;
            }
            experiment = LoopMethod.resolved(
                    experiment, script == null ? null : script.description(), script != null && script.isAlone());
            experiment = SliceRules.withParts(experiment, made.problem().size());
            if (experiment != asked && script != null) {
                made = ProcessProblem.following(made, experiment);
            }
            experiment = AggregationConfig.resolved(
                    experiment, script != null && script.description().ownPace());
            Trial trial =
                    of(RangeRules.withDefaultRange(experiment, made.problem().size()), cache, made, randomness);
            if (script != null && script.isAlone()) {
                trial.planMemory(true, IntStream.range(0, n).boxed().toList());
            }
            return trial;
        } catch (RuntimeException e) {
            if (script != null) {
                script.processes().close();
            }
            throw e;
        }
    }

    private static Trial of(Experiment experiment, Path cache, Problems.Made made, Randomness randomness) {
        Problem problem = made.problem();
        Work.expect(Duration.ofNanos(Plan.nanosFor(problem.size())));
        RangeRules.check(experiment, problem.size());
        SliceRules.checkDimension(experiment, problem.size());
        Mixing mixing = experiment.gossips()
                ? Topologies.mixing(
                        experiment.topology(),
                        new Topologies.Given(experiment.workers(), experiment.directory(), randomness))
                : null;
        Recipe recipe = recipe(experiment, made, mixing);
        Method method = method(experiment, recipe, problem, mixing);
        Settings settings = resolved(experiment, made, recipe);
        String note = "as the experiment says";
        if (experiment.optimum().sought()) {
            OptimumCache.Found found = optimum(experiment, made, cache);
            settings = withOptimum(settings, found);
            note = found.note();
        }
        checkMeasures(settings, problem, experiment.gossips());
        Experiment complete = experiment.with(settings);
        Algorithm algorithm = algorithm(experiment, recipe, problem, method, mixing);
        Workload workload = new Workload(
                problem,
                Optional.ofNullable(made.script()),
                Optional.ofNullable(made.rows()),
                experiment.hasScript()
                        ? Optional.of(MemoryPlan.of(experiment, recipe, problem, method, mixing))
                        : Optional.empty(),
                note);
        return new Trial(complete, workload, algorithm, randomness, HostChoices.of(retry(problem, experiment)));
    }

    /** Also refuses what needs a training loop, if there is none. */
    private static ScriptKind scriptKind(Experiment experiment, Problems.Made made) {
        boolean loop =
                experiment.hasScript() && Boolean.TRUE.equals(made.settings().get(ProcessProblem.LOOP));
        if (experiment.hasScript() && !loop) {
            LocalConfig.checkServed(experiment.settings());
        }
        if (!loop && !experiment.faults().spoils().isEmpty()) {
            throw place(experiment, ExperimentKeys.FAULTS)
                    .refuse("has spoil, which needs a script with laconic.sync or laconic.prepare");
        }
        RoundSettings automatic = made.script() == null
                ? LocalConfig.rounds(experiment).changing(experiment.seed())
                : made.script().processes().automatic();
        return new ScriptKind(
                loop, automatic, loop && Boolean.TRUE.equals(made.settings().get(ProcessProblem.OWN_DATA)));
    }

    private static Recipe recipe(Experiment experiment, Problems.Made made, Mixing mixing) {
        Problem problem = made.problem();
        ScriptKind script = scriptKind(experiment, made);
        // A script's model has no theoretical constants, and may be too large for one more vector.
        boolean takesPart = experiment.hasScript() && RangeRules.applies(experiment, problem.size());
        Recipe recipe = new Recipe(
                experiment.methodName(),
                experiment.method().settings(),
                takesPart ? problem.part(0, experiment.range()) : problem,
                mixing,
                experiment.participation().fraction(),
                experiment.asynchronous(),
                experiment.settings().get(ExperimentKeys.LOCAL),
                script);
        if (experiment.fragments() != 0 || experiment.isAutomatic()) {
            recipe.sendIn(
                    LocalConfig.rounds(experiment).fragments(problem.size(), script.automatic()),
                    experiment.roundsModel());
        }
        return recipe;
    }

    /** The method for all coordinates. Making it resolves the recipe's settings. */
    private static Method method(Experiment experiment, Recipe recipe, Problem problem, Mixing mixing) {
        Method method = experiment.method().entry().builder().maker().apply(recipe);
        if (RangeRules.applies(experiment, problem.size())) {
            method = RangeRules.method(experiment, recipe, problem, 0, problem.size());
        }
        switch (method) {
            case ServerMethod server -> check(experiment, server);
            case GossipMethod gossip -> check(experiment, gossip, mixing);
        }
        return method;
    }

    private static Algorithm algorithm(
            Experiment experiment, Recipe recipe, Problem problem, Method method, Mixing mixing) {
        return switch (method) {
            case GossipMethod gossip -> new Algorithm.Gossip(gossip, mixing);
            case ServerMethod server when experiment.slices() == 0 -> new Algorithm.OneServer(server);
            case ServerMethod server -> new Algorithm.Sliced(server, slices(experiment, recipe, problem));
        };
    }

    /** The settings with the values that the problem, the method and the script have given. */
    private static Settings resolved(Experiment experiment, Problems.Made made, Recipe recipe) {
        Settings settings = experiment
                .settings()
                .with(ExperimentKeys.PROBLEM, experiment.problem().with(made.settings()), null)
                .with(ExperimentKeys.METHOD, experiment.method().with(recipe.resolved()), null);
        return made.script() != null && made.script().description().ends()
                ? settings.with(ExperimentKeys.STOP, StopConfig.withScript(settings.get(ExperimentKeys.STOP)), null)
                : settings;
    }

    private static OptimumCache.Found optimum(Experiment experiment, Problems.Made made, Path cache) {
        Part<Problems.Builder> part = experiment.problem().with(made.settings());
        return Problems.leavesOptimum(made.problem())
                .map(why -> new OptimumCache.Found(Double.NaN, why))
                .orElseGet(() -> OptimumCache.of(
                        made.problem(), Problems.builtIn(part) ? cache : null, identity(experiment, part)));
    }

    private static Settings withOptimum(Settings settings, OptimumCache.Found found) {
        boolean known = !Double.isNaN(found.value());
        Settings stop = settings.get(ExperimentKeys.STOP);
        if (!known && stop.get(StopConfig.GAP) != null) {
            throw stop.place(StopConfig.GAP)
                    .refuse("needs an optimum, but optimum = auto finds none: " + found.note()
                            + StopConfig.LOSS_AS_GAP);
        }
        OptimumConfig optimum = known ? new OptimumConfig(false, found.value()) : OptimumConfig.NONE;
        return settings.with(ExperimentKeys.OPTIMUM, optimum, "auto: " + found.note());
    }

    private static void checkMeasures(Settings settings, Problem problem, boolean gossips) {
        if (!problem.type().equals(ProcessProblem.NAME)) {
            boolean gap = !Double.isNaN(settings.get(ExperimentKeys.OPTIMUM).value());
            MeasureConfig.check(settings.get(ExperimentKeys.STOP), StopConfig.METRIC, problem, gap, gossips);
            MeasureConfig.check(settings.get(ExperimentKeys.KEEP), KeepConfig.BEST, problem, gap, gossips);
        }
    }

    private static Place place(Experiment experiment, Key<?> key) {
        return experiment.settings().place(key);
    }

    private static void check(Experiment experiment, ServerMethod method) {
        if (experiment.buffer() > 0 && !method.runsAsynchronously()) {
            throw place(experiment, ExperimentKeys.MODE)
                    .refuse("type = asynchronous: the rounds of " + experiment.methodName()
                            + " need everyone; take ef21, ef-sgd, diana or mcm");
        }
        if (experiment.participation().lost() == Plan.Lost.LEAVE && method.needsEveryone()) {
            throw place(experiment, ExperimentKeys.PARTICIPATION)
                    .refuse("lost = leave: " + experiment.methodName()
                            + " has rounds that wait for every worker; take marina, or lost = stand-in");
        }
    }

    private static void check(Experiment experiment, GossipMethod method, Mixing mixing) {
        String name = experiment.methodName();
        boolean changes = !(mixing instanceof MixingMatrix);
        if (experiment.asynchronous() && method.needsTicks() != null) {
            throw place(experiment, ExperimentKeys.MODE)
                    .refuse("type = asynchronous: " + name + " needs a global round: " + method.needsTicks()
                            + "; take choco-sgd, choco-gossip or d-psgd");
        }
        if (experiment.asynchronous() && changes) {
            throw place(experiment, ExperimentKeys.MODE)
                    .refuse("type = asynchronous needs a graph that stays the same: edges that advance each on its own"
                            + " have no common moment at which it changes");
        }
        if (experiment.faults().serverCrashes() > 0) {
            throw place(experiment, ExperimentKeys.FAULTS).refuse("crash: node = server: " + name + " has no server");
        }
        if (method instanceof SummedGossip) {
            checkSummed(experiment, changes);
        }
        if (!method.survives() && !experiment.faults().crashes().isEmpty()) {
            throw place(experiment, ExperimentKeys.FAULTS)
                    .refuse("crash: with " + name
                            + " no neighbour holds what a peer has lost; take choco-sgd, d-psgd, dcd-psgd or ecd-psgd");
        }
    }

    private static void checkSummed(Experiment experiment, boolean changes) {
        String why = "method.replicas = three-vectors keeps one sum of what neighbours show, ";
        if (!experiment.faults().none()) {
            throw place(experiment, ExperimentKeys.FAULTS)
                    .refuse("must be empty: " + why + "in which nothing can be repaired; take per-neighbour");
        }
        if (experiment.divided() != CoordinatorNode.Divided.STOP_MINORITY) {
            throw experiment
                    .settings()
                    .get(ExperimentKeys.MEMBERSHIP)
                    .place(ExperimentKeys.DIVIDED)
                    .refuse("has no meaning: " + why + "of which no peer can be taken out; take per-neighbour");
        }
        if (changes) {
            throw place(experiment, ExperimentKeys.METHOD)
                    .refuse(why + "weighted once and for all, and this topology changes; take per-neighbour");
        }
    }

    /**
     * In real time, nodes adapt their time-outs. The first time-out allows two whole vectors on a slow link. With injected message loss,
     * retries are routine, so the time-outs are short. With the automatic settings the host repeats a lost message instead.
     */
    private static RetryBounds retry(Problem problem, Experiment experiment) {
        FaultsConfig faults = experiment.faults();
        if (faults.odds().corrupt() > 0 || faults.odds().loss() > 0 && !experiment.isAutomatic()) {
            return new RetryBounds(RETRY_LEAST_NANOS, RETRY_NANOS, RETRY_NANOS);
        }
        long timeoutNanos = RETRY_NANOS + 2 * Float.SIZE * SLOW_BIT_NANOS * problem.size();
        long most = Math.max(RETRY_MOST_NANOS, timeoutNanos / 5); // Two whole vectors at 50 Mbit/s.
        return new RetryBounds(RETRY_NANOS, Math.min(timeoutNanos, most), most);
    }

    /** Everything that f depends on, as text. */
    private static String identity(Experiment experiment, Part<Problems.Builder> problem) {
        String text = problem.text() + "workers = " + experiment.workers() + "\nseed = " + experiment.dataSeed();
        return text.replaceAll("\\s+", " ");
    }

    /** {@code recipe} is that of the method for all coordinates. */
    private static Slices slices(Experiment experiment, Recipe recipe, Problem problem) {
        SliceLayout layout = experiment.sliceLayout();
        long[] bounds = layout.bounds(problem.size());
        List<ServerMethod> methods = new ArrayList<>();
        for (int s = 0; s < layout.count(); s++) {
            methods.add(RangeRules.method(experiment, recipe, problem, bounds[s], bounds[s + 1]));
        }
        return new Slices(List.copyOf(methods), layout, bounds, problem.n());
    }
}
