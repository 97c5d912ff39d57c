package laconic.job.code;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;

/** A project to select from, with a home of its own: the settings of the user's git do not reach it. */
final class ProjectOnDisk {

    static final String SECRET = "00112233445566778899aabbccddeeff";

    final Path folder;
    final Path home;
    final List<String> arguments = new ArrayList<>();
    final Set<String> written = new HashSet<>();
    String script = "train.py";
    String module;
    String experiment;

    ProjectOnDisk(Path top) throws IOException {
        folder = Files.createDirectories(top.resolve("project"));
        home = Files.createDirectories(top.resolve("home"));
    }

    void write(String name, String text) throws IOException {
        Folders.write(folder, name, text);
    }

    /** Each file has a line that is both Python and settings. */
    void create(String... names) throws IOException {
        for (String name : names) {
            write(name, name.endsWith(".json") ? "{\"lr\": 1}" : "lr: 1\n");
        }
    }

    void link(String name, String target) throws IOException {
        Files.createDirectories(folder.resolve(name).getParent());
        Files.createSymbolicLink(folder.resolve(name), Path.of(target));
    }

    /** Makes a repository of a folder, which tracks these files even if they are ignored. */
    void track(String repository, String... names) throws Exception {
        Path path = folder.resolve(repository);
        Folders.run(path, "git", "init", "-q");
        Folders.run(
                path,
                Stream.concat(Stream.of("git", "update-index", "--add", "--"), Stream.of(names))
                        .toArray(String[]::new));
    }

    Selection select(String... asked) {
        List<String> words = new ArrayList<>(arguments);
        words.addFirst(experiment == null ? script : experiment);
        return Selection.of(
                new Selection.Request(
                        folder,
                        Path.of(script),
                        module,
                        words,
                        Stream.of(asked).map(Path::of).toList(),
                        List.of(folder.resolve("out"), Path.of("none")),
                        written,
                        List.of(SECRET)),
                Map.of("HOME", home.toString(), "GIT_CONFIG_NOSYSTEM", "1"));
    }

    SortedMap<String, Reason> files(String... asked) {
        return select(asked).files();
    }
}
