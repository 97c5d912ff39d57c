package laconic.research.batch;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import laconic.experiment.AggregationConfig;
import laconic.experiment.BadInputException;
import laconic.experiment.Catalogue;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.method.GossipMethod;
import laconic.method.ServerMethod;
import laconic.node.event.Count;
import laconic.report.JsonLine;
import laconic.simulator.Simulation;
import laconic.simulator.check.FaultShrinker;
import laconic.simulator.check.Invariants;
import laconic.simulator.check.Swarm;

/**
 * Simulates one experiment with many seeds and checks every invariant in each run.
 *
 * @param reader reads the experiment with more overrides
 * @param arguments name that experiment on a command line
 * @param swarm whether each seed draws its experiment's size, network and faults
 */
public record SeedSweep(
        Function<List<String>, Experiment> reader,
        String arguments,
        SeedRange seeds,
        boolean allMethods,
        boolean swarm,
        boolean quiet,
        boolean json,
        PrintWriter out) {

    private static final int SHOWN_PER_RUN = 5;

    /** One seed in this many runs twice, to check that its trace is deterministic. */
    private static final int SEEDS_PER_REPEAT = 100;

    /** One seed's result: the overrides that it ran with, and one sentence for each violation. */
    private record Found(long seed, String method, List<String> overrides, List<String> violations) {}

    /**
     * One experiment of the sweep.
     *
     * @param name null for the name of its method
     * @param base the overrides before those that a seed draws
     * @param fixed the overrides after those
     */
    private record Variant(String name, List<String> base, List<String> fixed) {}

    private record Violated(long seed, String method, List<String> violations, String again) {}

    /** Runs all seeds, as many at once as there are processors. Returns whether all invariants held. */
    public boolean run() throws IOException {
        long started = System.nanoTime();
        long runs = 0;
        long violations = 0;
        for (Variant variant : variants()) {
            Swarm.Abilities can = swarm ? abilities(variant) : null;
            List<Found> found = seeds.each()
                    .parallel()
                    .mapToObj(seed -> run(seed, variant, can))
                    .toList();
            long variantViolations = 0;
            for (Found each : found) {
                printResult(each, variant, violations + variantViolations == 0);
                variantViolations += each.violations.size();
            }
            violations += variantViolations;
            runs += found.size();
            if (!quiet && !json && allMethods) {
                out.println(found.get(0).method + ": " + variantViolations + " violations");
            }
            out.flush();
        }
        double rate = runs / ((System.nanoTime() - started) / 6e10);
        if (json) {
            Map<String, Object> object = new LinkedHashMap<>();
            object.put("runs", runs);
            object.put("violations", violations);
            object.put("runs_per_minute", rate);
            out.println(JsonLine.of(object));
        } else {
            String counts = runs
                    + (runs == 1 ? " run, " : " runs, ")
                    + violations
                    + (violations == 1 ? " violation" : " violations");
            out.println(counts + String.format(Locale.ROOT, ", %.0f runs a minute", rate));
        }
        return violations == 0;
    }

    /** The experiments to run: the given one, or each method of the catalogue. A swarm of all methods also has the automatic settings. */
    private List<Variant> variants() {
        if (!allMethods) {
            return List.of(new Variant(
                    null,
                    List.of(),
                    swarm ? Catalogue.problemOverrides(reader.apply(List.of()).methodName()) : List.of()));
        }
        List<Variant> all = new ArrayList<>();
        Catalogue.entries(Catalogue.Section.METHODS)
                .forEach(method -> all.add(new Variant(null, List.of(), Catalogue.exampleOverrides(method.name()))));
        if (swarm) {
            all.add(new Variant("the automatic settings", Swarm.AUTOMATIC, List.of()));
        }
        return all;
    }

    /** The faults and features that a variant's method supports, determined on a trivial problem. */
    private Swarm.Abilities abilities(Variant variant) {
        List<String> overrides = new ArrayList<>(variant.base);
        overrides.addAll(List.of(
                "workers=2",
                "workers-min=null",
                "problem={ type = quadratic, dimension = 2, strong-convexity = 0.1 }",
                "optimum=none",
                "stop={ rounds = 1 }"));
        overrides.addAll(variant.fixed);
        boolean sliced = reader.apply(variant.base).slices() > 0;
        if (sliced) {
            overrides.addAll(List.of("slices=2", "slice-shares=null", "slice-parts=null"));
        }
        Trial trial = Trial.of(reader.apply(overrides));
        if (trial.method() instanceof GossipMethod gossip) {
            boolean free = gossip.needsTicks() == null && trial.mixing().period() == 1;
            return new Swarm.Abilities(true, gossip.survives(), free, false, false, false, false);
        }
        ServerMethod method = (ServerMethod) trial.method();
        return new Swarm.Abilities(
                false,
                true,
                method.runsAsynchronously(),
                !method.needsEveryone(),
                sliced,
                trial.experiment().fragments() != 0,
                AggregationConfig.splits(trial.experiment()));
    }

    private List<String> overrides(long seed, Variant variant, Swarm.Abilities can) {
        List<String> overrides = new ArrayList<>(variant.base);
        if (swarm) {
            overrides.addAll(new Swarm(seed, can).overrides());
        }
        overrides.addAll(variant.fixed);
        overrides.add("seed=" + seed);
        if (reader.apply(overrides).stop().gap() < 0) {
            overrides.add("optimum=none");
        }
        return overrides;
    }

    private Found run(long seed, Variant variant, Swarm.Abilities can) {
        List<String> overrides = overrides(seed, variant, can);
        Experiment experiment = reader.apply(overrides);
        Simulation.checkClock(experiment);
        return new Found(
                seed, variant.name == null ? experiment.methodName() : variant.name, overrides, violations(experiment));
    }

    private static List<String> violations(Experiment experiment) {
        try (Trial trial = Trial.of(experiment)) {
            if (trial.experiment().hasLoop()) {
                throw new BadInputException(
                        "--seeds computes each gradient twice, which a script's training loop cannot do;"
                                + " it is for built-in problems and laconic.serve");
            }
            return violations(experiment, trial);
        }
    }

    private static List<String> violations(Experiment experiment, Trial trial) {
        Simulation simulation = Simulation.of(trial);
        Invariants invariants = new Invariants(simulation.withRetryTimeout(trial), experiment.faults());
        List<String> found;
        try {
            found = new ArrayList<>(invariants.violations(simulation.run(trial, invariants, invariants)));
        } catch (RuntimeException e) {
            found = new ArrayList<>(invariants.violations(Long.MAX_VALUE));
            found.add(e.toString());
        }
        if (found.isEmpty() && experiment.seed() % SEEDS_PER_REPEAT == 0) {
            Invariants again = new Invariants(simulation.withRetryTimeout(trial), experiment.faults());
            simulation.run(trial, again, again);
            if (again.trace() != invariants.trace()) {
                found.add("the same seed gave two traces");
            }
        }
        return found;
    }

    private void printResult(Found found, Variant variant, boolean isFirstFailure) throws IOException {
        if (json) {
            if (!found.violations.isEmpty()) {
                String again = command(found.seed, variant);
                out.println(JsonLine.of(new Violated(found.seed, found.method, found.violations, again)));
            }
            return;
        }
        int shown = Math.min(SHOWN_PER_RUN, found.violations.size());
        for (String violation : found.violations.subList(0, shown)) {
            out.println("seed " + found.seed + ", " + found.method + ": " + violation);
        }
        if (found.violations.size() > shown) {
            out.println("seed " + found.seed + ": " + (found.violations.size() - shown) + " more");
        }
        if (shown > 0) {
            out.println("again: " + command(found.seed, variant));
            if (isFirstFailure && !quiet) {
                shrink(found);
            }
        }
    }

    /** Searches for a smaller experiment with the same violation, and writes it to a file. */
    private void shrink(Found found) throws IOException {
        Experiment failed = reader.apply(found.overrides);
        String kind = kind(found.violations.get(0));
        FaultShrinker.Case least = new FaultShrinker(it -> violations(reader.apply(with(found.overrides, it))).stream()
                        .anyMatch(v -> kind(v).equals(kind)))
                .shrunk(new FaultShrinker.Case(failed.faults(), failed.stop().rounds()));
        Path file = Path.of("runs", "failed-" + failed.methodName() + "-" + found.seed + ".conf");
        String command = "./laconic simulate " + file + " --seeds " + found.seed + ".." + found.seed;
        out.println("shrunk to " + Count.of(least.rounds(), "round") + " with faults "
                + least.faults().text());
        out.println("again: " + command);
        Files.createDirectories(file.getParent());
        Files.writeString(
                file,
                "# violated: " + found.violations.get(0) + "\n# again: " + command + "\n"
                        + reader.apply(with(found.overrides, least)).text());
    }

    private static List<String> with(List<String> overrides, FaultShrinker.Case least) {
        List<String> all = new ArrayList<>(overrides);
        all.add("faults=" + least.faults().text());
        if (least.rounds() < Long.MAX_VALUE) {
            all.add("stop.rounds=" + least.rounds());
        }
        return all;
    }

    /** A violation without its numbers. */
    private static String kind(String violation) {
        return violation.replaceAll("\\d+", "#");
    }

    /** The command that runs this seed and nothing else. */
    private String command(long seed, Variant variant) {
        return "./laconic simulate " + arguments + "--seeds " + seed + ".." + seed + (swarm ? " --swarm" : "")
                + Stream.concat(variant.base.stream(), variant.fixed.stream())
                        .map(each -> " --set '" + each + "'")
                        .collect(Collectors.joining());
    }
}
