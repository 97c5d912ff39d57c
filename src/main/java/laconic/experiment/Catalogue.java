package laconic.experiment;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import laconic.method.GossipMethod;

/** Lists everything that an experiment file can name: methods, compressors, problems, topologies, schedules and built-in experiments. */
public final class Catalogue {

    /** One list of the catalogue. */
    public enum Section {
        METHODS,
        PRESETS,
        COMPRESSORS,
        TOPOLOGIES,
        WEIGHTS,
        PROBLEMS,
        SCHEDULES,
        EXPERIMENTS
    }

    /** A built-in experiment: its name for {@code run} and {@code simulate}, and a one-line summary. */
    public record BuiltIn(String name, String summary) {

        /** Reads and checks the experiment. Throws {@link BadInputException} if an override is not allowed. */
        public Experiment read(List<String> overrides) {
            return Experiment.parse(text(), name, Path.of("").toAbsolutePath(), overrides);
        }

        /** The experiment file's text. */
        public String text() {
            try (InputStream in = Catalogue.class.getResourceAsStream("/laconic/" + name + ".conf")) {
                return new String(in.readAllBytes(), StandardCharsets.UTF_8);
            } catch (IOException e) {
                throw new IllegalStateException("the built-in experiment " + name + " cannot be read", e);
            }
        }
    }

    private static final List<BuiltIn> EXPERIMENTS = List.of(
            new BuiltIn("quickstart", "MCM with QSGD both ways on synthetic data; the default of laconic run"),
            new BuiltIn("choco-ring", "Choco-SGD on a ring of 9 peers with Top-k and mini-batches"),
            new BuiltIn("counterexample", "EF21 with Top-1 on a problem on which plain Top-1 diverges"),
            new BuiltIn("fedavg", "FedAvg: the mean of the workers' models after 16 local steps each"),
            new BuiltIn("diloco", "DiLoCo: FedAvg with Nesterov momentum at the server"),
            new BuiltIn("sparseloco", "SparseLoCo: local steps, Top-k, and error feedback with decay"));

    private Catalogue() {}

    /** The entries of a section, in display order. */
    public static List<? extends Entry<?>> entries(Section section) {
        return switch (section) {
            case METHODS -> Methods.entries();
            case PRESETS ->
                Preset.ALL.stream()
                        .map(each -> new Entry<>(
                                each.name(), "preset", each.title(), each.source(), List.of(), each.keys(), each))
                        .toList();
            case COMPRESSORS -> Compressors.entries();
            case TOPOLOGIES -> Topologies.ENTRIES;
            case WEIGHTS ->
                Stream.of(Topologies.Weights.values())
                        .map(each -> new Entry<>(
                                each.name().toLowerCase(Locale.ROOT), "weights", each.summary(), "", List.of(), each))
                        .toList();
            case PROBLEMS -> Problems.entries();
            case SCHEDULES -> StepSchedules.ENTRIES;
            case EXPERIMENTS ->
                EXPERIMENTS.stream()
                        .map(each -> new Entry<>(each.name(), "experiment", each.summary(), "", List.of(), each))
                        .toList();
        };
    }

    /** Overrides that put the named method with its example settings into any experiment file, and remove conflicting keys. */
    public static List<String> exampleOverrides(String method) {
        Entry<MethodMaker> entry = Methods.entries().stream()
                .filter(each -> each.name().equals(method))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(method + " is not a method"));
        List<String> overrides = new ArrayList<>();
        if (!LocalConfig.suits(entry)) {
            overrides.add("local=null");
        }
        if (LocalConfig.corrects(entry)) {
            overrides.add("local={ steps = 3, step = 0.02 }");
        }
        overrides.add("method={ type = " + method + ", " + entry.example() + " }");
        if (Methods.is(entry, GossipMethod.class)) {
            overrides.addAll(
                    List.of("participation=null", "faults.crash=null", "stop.up-bits=null", "stop.down-bits=null"));
            if (method.equals("all-reduce")) {
                overrides.add("topology={ type = complete }");
            }
            if (method.equals("choco-gossip")) {
                overrides.addAll(List.of("local=null", "stop.gap=null"));
            }
        } else {
            overrides.add("topology=null");
        }
        overrides.addAll(problemOverrides(method));
        return overrides;
    }

    /** Overrides that select the only kind of problem that a method supports; none if it supports most problems. */
    public static List<String> problemOverrides(String method) {
        return switch (method) {
            case "choco-gossip" -> List.of("problem={ type = consensus }");
            case "ef21-muon" ->
                List.of("problem={ type = softmax, data { type = synthetic, rows = 60, features = 6, classes = 3 } }");
            default -> List.of();
        };
    }

    /** The keys of the experiment file outside its typed parts. */
    public static List<Key<?>> keys() {
        return ExperimentKeys.ALL;
    }

    public static Optional<BuiltIn> builtIn(String name) {
        return EXPERIMENTS.stream().filter(each -> each.name().equals(name)).findFirst();
    }
}
