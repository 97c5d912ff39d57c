package laconic.method;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import laconic.Sources;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the built-in methods use only API that is public to extensions. */
class PublicMethodApiTest {

    private static final Path HERE = Path.of("src", "main", "java", "laconic", "method");

    @TempDir
    private Path sources;

    @TempDir
    private Path classes;

    /** They compile as they are in a package of somebody else's. */
    @Test
    void methodsNeedNothingThatIsHidden() throws IOException {
        for (String method : new String[] {"Mcm", "EfSgd", "Diana", "Ef21", "ChocoSgd", "DeepSqueeze"}) {
            String text = Files.readString(HERE.resolve(method + ".java"));
            Files.writeString(
                    sources.resolve(method + ".java"),
                    text.replaceFirst("package laconic.method;", "package outside;\n\nimport laconic.method.*;"));
        }

        Sources.compile(sources, classes);
    }
}
