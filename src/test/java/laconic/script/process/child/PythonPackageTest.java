package laconic.script.process.child;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a script always gets the package of the running jar. */
class PythonPackageTest {

    private static final String MODULE = "laconic/__init__.py";
    private static final String BYTECODE = "laconic/__init__.pyc";

    @TempDir
    private Path directory;

    private Path jar(String text) throws IOException {
        Path jar = directory.resolve("laconic.jar");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar))) {
            zip.putNextEntry(new ZipEntry("python/" + MODULE));
            zip.write(text.getBytes(StandardCharsets.UTF_8));
            zip.putNextEntry(new ZipEntry("python/" + BYTECODE));
        }
        return jar;
    }

    @Test
    void eachContentHasOneCopy() throws IOException {
        Path cache = directory.resolve("cache");

        Path first = PythonPackage.ofJar(jar("a = 1"), cache);
        Path second = PythonPackage.ofJar(jar("a = 2"), cache);

        assertThat(first.resolve(MODULE)).hasContent("a = 1");
        assertThat(second.resolve(MODULE)).hasContent("a = 2");
        assertThat(PythonPackage.ofJar(jar("a = 1"), cache)).isEqualTo(first);
        assertThat(cache.toFile().list()).hasSize(2);
    }

    @Test
    void aCopyStillServesWhenPythonHasWrittenItsBytecode() throws IOException {
        Path jar = jar("a = 1");
        Path copy = PythonPackage.ofJar(jar, directory);
        Files.writeString(copy.resolve(BYTECODE), "compiled");

        assertThat(PythonPackage.ofJar(jar, directory)).isEqualTo(copy);
    }

    @Test
    void theJarServesWithoutACache() throws IOException {
        Path jar = jar("a = 1");
        Path noFolder = Files.createFile(directory.resolve("cache"));

        assertThat(PythonPackage.ofJar(jar, noFolder)).isEqualTo(jar.resolve("python"));
    }

    @Test
    void theJarServesIfTheCopyHasLostAFile() throws IOException {
        Path jar = jar("a = 1");
        Files.delete(PythonPackage.ofJar(jar, directory).resolve(MODULE));

        assertThat(PythonPackage.ofJar(jar, directory)).isEqualTo(jar.resolve("python"));
    }

    @Test
    void anOldCopyIsRemovedUnlessAProcessUsesIt() throws IOException {
        Path cache = directory.resolve("cache");
        Path ofThisProcess = PythonPackage.ofJar(jar("a = 1"), cache);
        Path unused = Files.createDirectories(cache.resolve("unused/laconic")).getParent();
        Path locked = Files.createDirectory(cache.resolve("locked"));
        Path recent = Files.createDirectory(cache.resolve("recent"));
        Path lock = Files.createFile(locked.resolve(PackageCopies.LOCK));
        for (Path old : List.of(ofThisProcess, unused, locked)) {
            Files.setLastModifiedTime(old, FileTime.from(Instant.now().minus(PackageCopies.KEPT.plusDays(1))));
        }

        try (FileChannel ofOtherProcess = FileChannel.open(lock, StandardOpenOption.READ)) {
            ofOtherProcess.lock(0, Long.MAX_VALUE, true);
            Path newest = PythonPackage.ofJar(jar("a = 2"), cache);

            assertThat(cache.toFile().listFiles())
                    .containsExactlyInAnyOrder(
                            ofThisProcess.toFile(), locked.toFile(), recent.toFile(), newest.toFile());
        }
    }

    /** So it is after a move of the installation, when Java's archive of classes names the old place. */
    @Test
    void theClassNeedNotKnowItsJar() throws Exception {
        byte[] bytes;
        try (InputStream in = PythonPackage.class.getResourceAsStream("PythonPackage.class")) {
            bytes = in.readAllBytes();
        }
        Class<?> withoutPlace = new ClassLoader(getClass().getClassLoader()) {
            Class<?> define() {
                return defineClass(null, bytes, 0, bytes.length);
            }
        }.define();

        assertThat(withoutPlace.getProtectionDomain().getCodeSource().getLocation())
                .isNull();
        assertThat((Path) withoutPlace.getMethod("path").invoke(null)).isEqualTo(PythonPackage.path());
    }
}
