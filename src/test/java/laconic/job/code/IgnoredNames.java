package laconic.job.code;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Gives tests of other packages the verdicts of a folder's .gitignore. */
public final class IgnoredNames {

    private IgnoredNames() {}

    public static List<String> among(Path folder, String... files) throws IOException {
        IgnoreRules rules = IgnoreRules.of(folder, new Git(System.getenv()));
        return Stream.of(files)
                .filter(name -> rules.ignores(folder.resolve(name), false))
                .toList();
    }
}
