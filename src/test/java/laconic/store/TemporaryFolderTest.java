package laconic.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that only the temporary folders of killed JVMs are cleaned up. */
class TemporaryFolderTest {

    @TempDir
    private Path parent;

    private Path folder(String name, String... files) throws IOException {
        Path folder = Files.createDirectory(parent.resolve(name));
        for (String file : files) {
            Files.writeString(folder.resolve(file), "");
        }
        return folder;
    }

    @Test
    void removesOnlyWhatAKilledJvmHasLeft() throws IOException {
        Path other = folder("other", "lock", "precious");
        Path killed = folder("laconic-jvm-1", "lock", "vectors");
        Files.createSymbolicLink(killed.resolve("link"), other);
        Path link = Files.createSymbolicLink(parent.resolve("laconic-jvm-2"), other);
        Path beingMade = folder("laconic-jvm-3");
        Files.setLastModifiedTime(folder("laconic-jvm-5", "worker-0.state"), FileTime.fromMillis(0));
        Path living = folder("laconic-jvm-4", "lock");

        try (FileChannel held = FileChannel.open(living.resolve("lock"), StandardOpenOption.WRITE)) {
            held.lock();
            Path own = TemporaryFolder.in(parent);

            assertThat(parent.toFile().listFiles())
                    .extracting(File::toPath)
                    .containsExactlyInAnyOrder(own, other, link, beingMade, living);
            assertThat(other.resolve("precious")).exists();
            assertThat(TemporaryFolder.in(parent)).isEqualTo(own);
        }
    }
}
