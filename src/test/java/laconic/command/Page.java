package laconic.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Parses the README, the changelog or a page in docs/ into the commands and files that it shows. */
record Page(Path path) {

    private static final Pattern COMMANDS = Pattern.compile("(?ms)^ *```sh\n(.*?)^ *```");

    /** The name of a file, and its content. */
    private static final List<Pattern> FILES = List.of(
            Pattern.compile("```(?:hocon|python)\n# ([\\w-]+\\.(?:conf|py))\n((?s:.*?))```"),
            Pattern.compile("`([\\w-]+\\.conf)`[^`]*```hocon\n((?s:.*?))```"),
            Pattern.compile("cat > (\\S+) <<'EOF'\n((?s:.*?))EOF"));

    /** In Python: the reader's own code comes here. */
    private static final Pattern FRAGMENT = Pattern.compile("(?m)^ *\\.\\.\\.");

    static List<Page> all() throws IOException {
        try (Stream<Path> below = Files.walk(Path.of("docs"))) {
            return Stream.concat(
                            Stream.of(Path.of("README.md"), Path.of("CHANGELOG.md")),
                            below.filter(each -> each.toString().endsWith(".md"))
                                    .sorted())
                    .map(Page::new)
                    .toList();
        }
    }

    String text() throws IOException {
        return Files.readString(path);
    }

    /** Its blocks of shell commands. */
    List<String> commands() throws IOException {
        return COMMANDS.matcher(text()).results().map(block -> block.group(1)).toList();
    }

    /** Writes the files that its commands may use: those that it shows, and those that only other pages show. */
    void writeFiles(Path directory) throws IOException {
        for (Page page : Stream.concat(all().stream(), Stream.of(this)).toList()) {
            for (Pattern shown : FILES) {
                for (MatchResult file : shown.matcher(page.text()).results().toList()) {
                    if (!FRAGMENT.matcher(file.group(2)).find()) {
                        Files.writeString(directory.resolve(file.group(1)), file.group(2));
                    }
                }
            }
        }
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
