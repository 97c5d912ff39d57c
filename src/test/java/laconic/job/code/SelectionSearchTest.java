package laconic.job.code;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import laconic.Seeds;
import laconic.experiment.BadInputException;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Fills projects with random files. The expected reasons follow from how each file was drawn, by the manual's rules. */
class SelectionSearchTest {

    private enum Place {
        TOP(""),
        PACKAGE("shop/"),
        IN_PACKAGE("shop/data/"),
        SOURCES("src/"),
        PLAIN("notes/"),
        WANDB_GROUP("conf/wandb/"),
        SHARED("given/"),
        HIDDEN(".cache/"),
        RUNS("runs/1/"),
        OWN_RUN("out/"),
        ENVIRONMENT("env/lib/"),
        CREDENTIALS("credentials/");

        final String folder;

        Place(String folder) {
            this.folder = folder;
        }

        boolean isClosed() {
            return compareTo(HIDDEN) >= 0;
        }
    }

    /** A star stands for random letters. */
    private enum Kind {
        MODULE("*.py"),
        SETTINGS("*.yaml *.yml *.json *.toml *.ini *.cfg *.conf *.gin"),
        ROWS("*.yaml *.json"),
        REQUIREMENTS("requirements-*.txt"),
        WHEEL("*-1-py3-none-any.whl"),
        OTHER("*.csv *.jsonl *.txt *.npy *.db *.sh *.ipynb *.md *.pt *.py~ *.yaml.bak *.* *"),
        HIDDEN(".*.py .*.yaml .env.*"),
        CREDENTIALS("*_secrets.py secrets.*.yaml credentials-*.json *.pem *.env");

        final List<String> names;

        Kind(String names) {
            this.names = List.of(names.split(" "));
        }
    }

    private record Drawn(
            String name,
            Place place,
            Kind kind,
            boolean isTracked,
            boolean isListed,
            boolean isNamed,
            boolean isWritten) {

        boolean isIgnored() {
            return isListed && !isTracked;
        }

        Optional<Reason> reason() {
            boolean isAsked = place == Place.SHARED && kind != Kind.HIDDEN;
            return defaultReason().or(() -> Optional.of(Reason.ASKED).filter(any -> isAsked));
        }

        Optional<Reason> defaultReason() {
            if (place.isClosed() || isWritten && !isTracked || isIgnored() && kind != Kind.WHEEL) {
                return Optional.empty();
            }
            boolean isOnPath = place.compareTo(Place.SOURCES) <= 0;
            return Optional.ofNullable(
                    switch (kind) {
                        case MODULE -> isOnPath || isTracked || isNamed ? Reason.MODULE : null;
                        case SETTINGS -> isNamed ? Reason.NAMED_SETTINGS : isTracked ? Reason.TRACKED_SETTINGS : null;
                        case REQUIREMENTS -> place == Place.TOP ? Reason.PACKAGING : null;
                        case WHEEL -> isNamed ? Reason.NAMED_BY_PACKAGING : null;
                        case ROWS, OTHER, HIDDEN, CREDENTIALS -> null;
                    });
        }
    }

    static IntStream seeds() {
        return IntStream.range(0, Seeds.of(60));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyFileTravelsForItsDocumentedReasonOrStays(int seed, @TempDir Path top) throws Exception {
        Random random = new Random(seed);
        boolean isInGit = seed % 2 == 0;
        List<Drawn> files =
                IntStream.range(0, 80).mapToObj(k -> draw(random, isInGit)).toList();
        ProjectOnDisk project = build(top, files, random);
        if (isInGit) {
            project.track(
                    "", files.stream().filter(Drawn::isTracked).map(Drawn::name).toArray(String[]::new));
        }
        Map<String, Reason> expected = new TreeMap<>(Map.of(
                "train.py", Reason.SCRIPT,
                "shop/__init__.py", Reason.MODULE,
                "requirements.txt", Reason.PACKAGING,
                "given/first", Reason.ASKED));
        files.forEach(file -> file.reason().ifPresent(reason -> expected.put(file.name(), reason)));
        assertThat(project.files("given")).containsExactlyInAnyOrderEntriesOf(expected);

        // A secret matters exactly in the files that travel.
        Drawn victim = pick(random, files);
        String name = victim.name();
        project.write(name, "# " + ProjectOnDisk.SECRET + "\n" + content(name, victim.kind(), random));
        if (expected.containsKey(name)) {
            assertThatThrownBy(() -> project.select("given"))
                    .isInstanceOf(BadInputException.class)
                    .hasMessageStartingWith(name + " holds");
        } else {
            assertThat(project.files("given")).isEqualTo(expected);
        }
    }

    /** Draws nothing that makes the command refuse. */
    private static Drawn draw(Random random, boolean isInGit) {
        Place place = random.nextInt(4) == 0 ? Place.TOP : pick(random, List.of(Place.values()));
        Kind kind = pick(random, List.of(Kind.values()));
        if (place == Place.SHARED && kind == Kind.CREDENTIALS) {
            return draw(random, isInGit);
        }
        StringBuilder letters = new StringBuilder();
        random.ints(9, 'a', 'z' + 1).forEach(letters::appendCodePoint);
        String name = place.folder + pick(random, kind.names).replace("*", letters);
        boolean isSecret = place == Place.CREDENTIALS || kind == Kind.CREDENTIALS;
        return new Drawn(
                name,
                place,
                kind,
                isInGit && random.nextBoolean(),
                random.nextInt(4) == 0,
                !isSecret && random.nextBoolean(),
                random.nextInt(8) == 0);
    }

    private static ProjectOnDisk build(Path top, List<Drawn> files, Random random) throws Exception {
        ProjectOnDisk project = new ProjectOnDisk(top);
        project.create("shop/__init__.py", "env/pyvenv.cfg", "given/first");
        List<String> code = new ArrayList<>();
        List<String> requirements = new ArrayList<>();
        List<String> ownList = new ArrayList<>();
        List<String> usersList = new ArrayList<>();
        for (Drawn file : files) {
            project.write(file.name(), content(file.name(), file.kind(), random));
            if (file.isListed()) {
                (random.nextBoolean() ? ownList : usersList).add(FileNames.lastPart(file.name()));
            }
            if (file.isWritten()) {
                project.written.add(file.name());
            }
            if (!file.isNamed()) {
                code.add("# open('" + file.name() + "')");
            } else if (file.kind() == Kind.WHEEL || file.kind() == Kind.OTHER && random.nextBoolean()) {
                requirements.add(file.name());
            } else if (random.nextBoolean()) {
                code.add("open('" + file.name() + "')");
            } else {
                project.arguments.add("--file=" + file.name());
            }
        }
        project.write("train.py", String.join("\n", code));
        project.write("requirements.txt", String.join("\n", requirements));
        project.write(".gitignore", String.join("\n", ownList));
        Folders.write(project.home, ".config/git/ignore", String.join("\n", usersList));
        return project;
    }

    /** JSON is also YAML. All kinds but rows look like settings, so that no content can hide a wrong rule for names. */
    private static String content(String name, Kind kind, Random random) {
        if (kind != Kind.ROWS) {
            return name.endsWith(".json") ? "{\"lr\": 1}" : "lr: 1";
        }
        List<String> forms =
                List.of("[|{\"age\": %d}|]", "{|\"p%d\": 1|}", "{\"age\": [|%d|]}", "{\"x\": [|{\"a\": %d}|]}");
        String[] parts = pick(random, forms).split("\\|");
        List<String> rows = IntStream.range(0, random.nextInt(9, 40))
                .mapToObj(parts[1]::formatted)
                .toList();
        return parts[0] + String.join(",", rows) + parts[2];
    }

    private static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
