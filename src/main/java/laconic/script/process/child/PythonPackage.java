package laconic.script.process.child;

import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import laconic.compress.coding.Sha256;
import laconic.store.TemporaryFolder;
import org.slf4j.LoggerFactory;

/**
 * Provides this program's Python package {@code laconic} to scripts. Python can import from the jar, but then reads the jar's whole index
 * and compiles every module at each start, which takes over a second. So the package is unpacked into the user's cache, once for each
 * content.
 */
public final class PythonPackage {

    private static final String IN_JAR = "python/";
    private static final int NAME_BYTES = 8;

    private PythonPackage() {}

    /** The entry for {@code PYTHONPATH}. */
    public static Path path() {
        Path code = classPathEntry();
        Path cache = Path.of(System.getenv().getOrDefault("XDG_CACHE_HOME", ""));
        if (!cache.isAbsolute()) {
            cache = Path.of(System.getenv().getOrDefault("HOME", ""), ".cache");
        }
        return Files.isDirectory(code) || !cache.isAbsolute()
                ? code.resolve(IN_JAR)
                : ofJar(code, cache.resolve("laconic/python"));
    }

    /** The jar or folder that has the package. A class from Java's archive knows only where its jar was when the archive was made. */
    private static Path classPathEntry() {
        URL module = PythonPackage.class.getResource("/" + IN_JAR + "laconic/__init__.py");
        try {
            return module.openConnection() instanceof JarURLConnection inJar
                    ? Path.of(inJar.getJarFileURL().toURI())
                    : Path.of(module.toURI().resolve("../.."));
        } catch (IOException | URISyntaxException e) {
            throw new IllegalStateException("the Python package has no path: " + module, e);
        }
    }

    /** The jar itself serves if the cache cannot be written, or if its copy is not whole. */
    static Path ofJar(Path jar, Path cache) {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            List<? extends ZipEntry> modules = zip.stream()
                    .filter(entry -> entry.getName().startsWith(IN_JAR))
                    .filter(entry -> entry.getName().endsWith(".py"))
                    .toList();
            Path copy = cache.resolve(nameOf(modules));
            if (!Files.exists(copy)) {
                unpack(zip, modules, copy);
            }
            PackageCopies.use(copy);
            if (modules.stream()
                    .allMatch(module -> fileOf(module, copy).toFile().length() == module.getSize())) {
                return copy;
            }
        } catch (IOException e) {
            LoggerFactory.getLogger(PythonPackage.class).debug("scripts import from the jar: {}", e.toString());
        }
        return jar.resolve(IN_JAR);
    }

    private static String nameOf(List<? extends ZipEntry> modules) {
        String checksums = modules.stream()
                .map(module -> module.getName() + " " + module.getCrc())
                .sorted()
                .collect(Collectors.joining("\n"));
        return HexFormat.of().formatHex(Sha256.of(checksums.getBytes(StandardCharsets.UTF_8)), 0, NAME_BYTES);
    }

    private static Path fileOf(ZipEntry module, Path copy) {
        return copy.resolve(module.getName().substring(IN_JAR.length()));
    }

    /** The copy gets its name when it is whole, because several processes may start at once. */
    private static void unpack(ZipFile zip, List<? extends ZipEntry> modules, Path copy) throws IOException {
        Path aside = Files.createTempDirectory(Files.createDirectories(copy.getParent()), "unpacking-");
        try {
            for (ZipEntry module : modules) {
                Path file = fileOf(module, aside);
                Files.createDirectories(file.getParent());
                try (InputStream content = zip.getInputStream(module)) {
                    Files.copy(content, file);
                }
            }
            Files.move(aside, copy, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            TemporaryFolder.remove(aside);
        }
    }
}
