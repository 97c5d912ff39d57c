package laconic.experiment.trial;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that an extension's hash covers exactly the code that the extension uses. */
class ExtensionHashTest {

    @TempDir
    private Path directory;

    private String hash(String inHelpersHelper, String inUnused) throws Exception {
        Path classes = Files.createTempDirectory(directory, "classes");
        Path source = Files.writeString(classes.resolve("Own.java"), """
                package mine;
                public class Own { double a = 0.5; Runnable step = () -> new Helper().run(); }
                class Helper { void run() { Deep.run(); } }
                class Deep { static long run() { return %s; } }
                class Unused { long run() { return %s; } }
                """.formatted(inHelpersHelper, inUnused));
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-d", classes.toString(), source.toString()))
                .isZero();
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {classes.toUri().toURL()})) {
            return ExtensionHash.hash(loader.loadClass("mine.Own"));
        }
    }

    @Test
    void theHashCoversWhatTheExtensionUsesAndNothingElse() throws Exception {
        assertThat(hash("1", "1")).isEqualTo(hash("1", "2")).isNotEqualTo(hash("2", "1"));
    }
}
