package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import laconic.ChildProcess;
import laconic.job.code.IgnoredNames;
import laconic.method.topology.Graph;
import laconic.method.topology.MixingMatrix;
import laconic.network.auth.SharedInvitation;
import laconic.network.auth.TlsIdentity;
import laconic.research.figures.SmallPdf;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the built jar, which lacks parts of some libraries, with the whole libraries on the tests' class path. */
@Tag("long")
class ShadedJarTest {

    private static final String JAR = System.getProperty("laconic.jar");
    private static final Pattern MINIMISED = Pattern.compile("(bc[a-z]+-jdk|org.eclipse.jgit-|ojalgo-).*");
    private static final Pattern LEGAL =
            Pattern.compile("(?i)(META-INF/)?[\\w-]*(licen[sc]e|notice|about)(\\.(txt|md|html))?");

    /** Uses each library of which the jar has only a part. */
    static final class Uses {

        public static void main(String[] arguments) throws Exception {
            results(Path.of(arguments[0])).forEach(System.out::println);
        }

        static List<String> results(Path folder) throws Exception {
            TlsIdentity derived =
                    new SharedInvitation(List.of("127.0.0.1:1"), "0123456789abcdef".repeat(2), "run").identity();
            List<String> results = new ArrayList<>();
            results.add("derived certificate " + HexFormat.of().formatHex(derived.fingerprint()));
            results.add("new certificate " + TlsIdentity.create().fingerprint().length);
            results.add(
                    "ignored " + IgnoredNames.among(folder, "a.log", "keep.log", "src/data/b", "c1", "cx", "train.py"));
            // ojAlgo chooses its algorithm by the size.
            for (int peers : new int[] {1, 2, 5, 40, 200}) {
                results.add("beta "
                        + (float) MixingMatrix.metropolis(Graph.ring(peers)).beta());
            }
            results.add("figure " + SmallPdf.hash());
            return results;
        }
    }

    @BeforeEach
    void needsTheJar() {
        assumeTrue(JAR != null, "needs -Dlaconic.jar=target/laconic.jar");
    }

    @Test
    void theJarGivesTheResultsOfTheWholeLibraries(@TempDir Path folder) throws Exception {
        // JGit words its complaint about a bad pattern with a resource bundle.
        Files.writeString(
                folder.resolve(".gitignore"),
                "*.log\n!keep.log\n**/data/*\nc[[:digit:]]\n[bad\n[z-a]\n[[:odd:]]\nx\\\n");
        List<String> command = new ArrayList<>(List.of(ChildProcess.java()));
        command.addAll(ChildProcess.quickStart());
        command.addAll(List.of("-cp", JAR + File.pathSeparator + Path.of("target", "test-classes")));
        command.addAll(List.of(Uses.class.getName(), folder.toString()));

        ChildProcess ofJar = ChildProcess.run(new ProcessBuilder(command).redirectErrorStream(true));

        assertThat(ofJar.code()).as(ofJar.stdout()).isZero();
        assertThat(ofJar.stdout().lines())
                .containsSubsequence(Uses.results(folder))
                .contains("ignored [a.log, src/data/b, c1]");
    }

    @Test
    void theJarHasAllLicencesOfItsLibrariesAndAllClassesOfThoseThatAreNotMinimised() throws IOException {
        List<String> bundled = new ArrayList<>();
        try (ZipFile jar = new ZipFile(JAR)) {
            for (String path : System.getProperty("java.class.path").split(File.pathSeparator)) {
                if (path.endsWith(".jar")) {
                    try (ZipFile library = new ZipFile(path)) {
                        List<String> classes = library.stream()
                                .map(ZipEntry::getName)
                                .filter(name -> name.endsWith(".class") && !name.endsWith("module-info.class"))
                                .toList();
                        if (classes.stream().anyMatch(name -> jar.getEntry(name) != null)) {
                            String name = Path.of(path).getFileName().toString();
                            bundled.add(name);
                            assertLicences(library, jar);
                            if (!MINIMISED.matcher(name).matches()) {
                                assertThat(classes).as(name).allMatch(each -> jar.getEntry(each) != null);
                            }
                        }
                    }
                }
            }
            assertThat(text(jar, "META-INF/licenses/paranamer.txt")).contains("Paul Hammant");
        }
        assertThat(bundled).hasSizeGreaterThan(50);
    }

    private static void assertLicences(ZipFile library, ZipFile jar) throws IOException {
        for (String name : library.stream()
                .map(ZipEntry::getName)
                .filter(LEGAL.asMatchPredicate())
                .toList()) {
            assertThat(jar.getEntry(name) != null && text(jar, name).contains(text(library, name)))
                    .as("the jar has %s of %s", name, library.getName())
                    .isTrue();
        }
    }

    private static String text(ZipFile file, String name) throws IOException {
        try (InputStream in = file.getInputStream(file.getEntry(name))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
