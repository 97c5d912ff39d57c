package laconic.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import laconic.command.Cli;

/** Lists the commands' JSON fields, output files and exit codes, from small runs, for the compatibility test. */
final class CommandOutputs {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String EXPERIMENT = """
            name = small, seed = 1, workers = 3
            problem { type = softmax, data { type = synthetic, rows = 60, features = 4, classes = 3 }, l2 = 0.01, test = 9 }
            method { type = ef21, step = 0.1, up { type = top-k, k = 2 } }
            participation { quorum = 0.5, deadline = 5ms }
            network { latency = 1ms, up = 10 Mbit, down = 10 Mbit }
            stop { rounds = 60 }
            """;
    private static final String LOST = "faults.crash=[{ node = worker-0, at = 1ms }]";
    private static final String PEERS = "method={ type = choco-sgd, step = 0.1, gossip { type = top-k, k = 2 } }";
    /** Their measurements take minutes, so their fields are read from the source code. */
    private static final Pattern FIELD = Pattern.compile("\\\\\"(\\w+)\\\\\":|put\\(\"(\\w+)\"");

    private final Set<String> lines = new TreeSet<>();
    private final Path directory;
    private final Path experiment;

    private CommandOutputs(Path directory) throws IOException {
        this.directory = directory;
        experiment = Files.writeString(directory.resolve("small.conf"), EXPERIMENT);
    }

    static Set<String> lines(Path directory) throws IOException {
        CommandOutputs outputs = new CommandOutputs(directory);
        outputs.runs();
        outputs.others();
        outputs.measurements();
        return outputs.lines;
    }

    private void runs() throws IOException {
        simulate("a run that met a criterion", "--tensorboard", LOST);
        simulate("a run of peers", PEERS, "participation=null");
        simulate("a strict run without all workers", "--strict", LOST);
        simulate("a run that diverged", "method.step=1e30");
        simulate("a run that nothing ends", LOST, "participation={ quorum = 1 }");
        simulate("a key that there is not", "method.steps=1");
        List<String> far = List.of("--set", "method.step=1e300", "--set", "optimum=none");
        recordOutput(
                "violated invariants", Stream.of("simulate", experiment, "--json", "--seeds", "1..1"), far.stream());
    }

    /** @param changes options, and what takes the place of the file's own */
    private void simulate(String what, String... changes) throws IOException {
        Path run = directory.resolve(what);
        recordOutput(
                what,
                Stream.of("simulate", experiment, "--json", "--out", run),
                Stream.of(changes).flatMap(each -> each.startsWith("--") ? Stream.of(each) : Stream.of("--set", each)));
        written("run", run);
    }

    private void others() throws IOException {
        Path run = directory.resolve("a run of peers");
        recordOutput("compared runs", Stream.of("compare", run, "--json", "--out", directory.resolve("page.html")));
        Path sweep = directory.resolve("sweep");
        recordOutput("a sweep", Stream.of("sweep", experiment, "--json", "--over", "seed=1..2", "--out", sweep));
        written("sweep", sweep);
        Path claims = directory.resolve("claims");
        recordOutput(
                "a claim without data",
                Stream.of("reproduce", "mcm-a9a", "--json", "--data", directory, "--out", claims));
        written("reproduce", claims);
        recordOutput(
                "a data file", Stream.of("data", Path.of("src", "test", "resources", "data", "iris.csv"), "--json"));
        recordOutput(
                "advice", Stream.of("advise", experiment, "--json", "--probe", "10", "--set", "participation=null"));
        lines.removeIf(
                line -> line.matches("json advise .*: .*")); // What is null there depends on how fast this machine is.
        recordOutput("a list", Stream.of("list", "--json"));
    }

    private void measurements() throws IOException {
        try (Stream<Path> sources = Files.walk(Path.of("src", "main", "java"))) {
            for (Path each : sources.filter(file -> file.toString().endsWith("Bench.java"))
                    .toList()) {
                FIELD.matcher(Files.readString(each))
                        .results()
                        .forEach(found ->
                                lines.add("json bench " + (found.group(1) == null ? found.group(2) : found.group(1))));
            }
        }
    }

    private void recordOutput(String what, Stream<?>... words) throws JsonProcessingException {
        Object[] all = Stream.of(words).flatMap(each -> each).toArray();
        Cli result = Cli.run(all);
        assertThat(result.err()).as(what).doesNotContain("internal error");
        lines.add("exit " + result.code() + " after " + what);
        for (String line : result.out().lines().toList()) {
            json("json " + all[0], JSON.readTree(line), lines);
        }
    }

    /** Adds the names within a value, and the types of what is known. */
    static void json(String path, JsonNode value, Set<String> lines) {
        lines.add(path);
        if (value.isArray()) {
            value.forEach(each -> json(path + "[]", each, lines));
        } else if (value.isObject()) {
            value.properties().forEach(field -> json(path + " " + field.getKey(), field.getValue(), lines));
        } else if (!value.isNull()) {
            lines.add(path + ": " + value.getNodeType().name().toLowerCase(Locale.ROOT));
        }
    }

    /** The files of a directory, the columns of its tables with their places, and what its archives hold. */
    private void written(String by, Path where) throws IOException {
        if (!Files.isDirectory(where)) {
            return; // The command was refused.
        }
        try (Stream<Path> files = Files.list(where)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String name =
                        "file of " + by + " " + file.getFileName().toString().replaceFirst("tfevents.*", "tfevents.*");
                lines.add(name);
                if (name.endsWith(".csv")) {
                    String[] columns = Files.readAllLines(file).get(0).split(",");
                    for (int k = 0; k < columns.length; k++) {
                        lines.add(name + " column " + (k + 1) + " " + columns[k]);
                    }
                } else if (name.endsWith(".json")) {
                    json(name, JSON.readTree(file.toFile()), lines);
                } else if (name.endsWith(".npz")) {
                    try (ZipFile arrays = new ZipFile(file.toFile())) {
                        arrays.stream().forEach(each -> lines.add(name + " " + each.getName()));
                    }
                }
            }
        }
    }
}
