package laconic.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import laconic.compress.coding.SavedState;
import laconic.node.GlobalSnapshot;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests writing and reading checkpoint files, including damaged files and failing disks. */
class CheckpointTest {

    /** In one part, none, and two. */
    private static final List<SavedState> STATES = List.of(
            new SavedState(List.of(new byte[] {1, 2, 3})),
            SavedState.NOTHING,
            new SavedState(List.of(new byte[] {-1, 0, 7}, new byte[] {9, 11})));

    @TempDir
    private Path temporary;

    private Path directory() {
        return temporary.resolve("checkpoint");
    }

    private static Checkpoint open(Path directory) throws IOException {
        return Checkpoint.open(directory, "experiment 1", 3);
    }

    private void keep(long round) throws IOException {
        try (Checkpoint checkpoint = open(directory())) {
            assertThat(checkpoint.begin(round, 5)).isTrue();
            putAll(checkpoint);
        }
    }

    private GlobalSnapshot newest() throws IOException {
        try (Checkpoint checkpoint = open(directory())) {
            return checkpoint.newest().orElse(null);
        }
    }

    @Test
    void returnsTheNewestCompleteSnapshot() throws IOException {
        assertThat(newest()).isNull();
        keep(7);
        keep(9);
        try (Checkpoint checkpoint = open(directory())) {
            checkpoint.begin(11, 5);
            checkpoint.put(1, STATES.get(1));
        }
        assertThat(newest().round()).isEqualTo(9);
        assertThat(newest().nanos()).isEqualTo(5);
        assertThat(newest().states()).isEqualTo(STATES);
        assertThat(directory().resolve("cut.tmp")).doesNotExist();
    }

    @Test
    void aWaitingCallerGetsASnapshotThatBeganLater() throws IOException {
        try (Checkpoint checkpoint = open(directory())) {
            checkpoint.begin(0, 5);
            CompletableFuture<Void> waits = CompletableFuture.runAsync(() -> checkpoint.awaitNext(60));
            while (!checkpoint.isWanted()) {
                Thread.onSpinWait();
            }
            putAll(checkpoint);
            while (!checkpoint.begin(1, 5)) { // until the first one is on the disk
                Thread.onSpinWait();
            }
            assertThat(checkpoint.isWanted()).isTrue();
            putAll(checkpoint);
            waits.join();
            assertThat(checkpoint.round()).isEqualTo(1);
        }
    }

    private static void putAll(Checkpoint checkpoint) {
        for (int i = STATES.size() - 1; i >= 0; i--) {
            checkpoint.put(i, STATES.get(i));
        }
    }

    @Test
    void isForItsOwnerOnly() throws IOException {
        keep(7);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory())))
                .isEqualTo("rwx------");
        assertThat(PosixFilePermissions.toString(
                        Files.getPosixFilePermissions(directory().resolve("cut"))))
                .isEqualTo("rw-------");
    }

    @Test
    void refusesEveryDamage() throws IOException {
        keep(7);
        Path file = directory().resolve("cut");
        byte[] whole = Files.readAllBytes(file);
        Random random = new Random(1);
        for (int k = 0; k < 2000; k++) {
            byte[] damaged = whole.clone();
            int at = random.nextInt(damaged.length);
            if (k % 3 == 0) {
                damaged = java.util.Arrays.copyOf(damaged, at);
            } else if (k % 3 == 1) {
                damaged[at] ^= (byte) (1 << random.nextInt(8));
            } else {
                damaged = java.util.Arrays.copyOf(damaged, damaged.length + 1 + at);
            }
            Files.write(file, damaged);
            assertThatThrownBy(this::newest)
                    .isInstanceOf(CheckpointException.class)
                    .hasMessageContaining("cut");
        }
    }

    @Test
    void refusesWhatItDoesNotKnow() throws IOException {
        keep(7);
        Path cut = directory().resolve("cut");
        Files.writeString(cut, "laconic 6 and more");
        assertThatThrownBy(this::newest)
                .isInstanceOf(CheckpointException.class)
                .hasMessageEndingWith(
                        "/cut was written by a later release of Laconic, in the format \"laconic 6\"; this one"
                                + " reads up to \"laconic 5\"");
        Files.writeString(cut, "a letter to a friend");
        assertThatThrownBy(this::newest)
                .isInstanceOf(CheckpointException.class)
                .hasMessageEndingWith("/cut is not of Laconic, or damaged: it does not begin with \"laconic 5\"");
    }

    @Test
    void refusesAnotherRun() throws IOException {
        keep(7);
        try (Checkpoint other = Checkpoint.open(directory(), "experiment 2", 3)) {
            assertThatThrownBy(other::newest)
                    .hasMessageContaining("is of another run")
                    .hasMessageContaining("experiment 2");
        }
        try (Checkpoint other = Checkpoint.open(directory(), "experiment 1", 4)) {
            assertThatThrownBy(other::newest).hasMessageContaining("holds 3 nodes, the run has 4");
        }
    }

    @Test
    void isOpenOnce() throws IOException {
        try (Checkpoint first = open(directory())) {
            assertThatThrownBy(() -> open(directory()))
                    .isInstanceOf(CheckpointException.class)
                    .hasMessageContaining("in use");
            first.discard();
        }
        assertThat(directory()).doesNotExist();
    }

    /** While a snapshot is being written, the next is skipped. */
    @Test
    void writesOneSnapshotAtATime() throws IOException {
        try (Checkpoint checkpoint = open(directory())) {
            assertThat(checkpoint.begin(1, 0)).isTrue();
            assertThat(checkpoint.begin(2, 0)).isFalse();
        }
    }

    @Test
    void reportsADiskFailure() throws IOException {
        List<IOException> failures = new ArrayList<>();
        keep(7);
        try (Checkpoint checkpoint = open(directory())) {
            checkpoint.after(() -> {
                throw new java.io.UncheckedIOException(new IOException("No space left on device"));
            });
            checkpoint.onFailure(failures::add);
            checkpoint.begin(8, 0);
            for (int i = 0; i < 3; i++) {
                checkpoint.put(i, STATES.get(i));
            }
        }
        assertThat(failures).hasSize(1);
        assertThat(failures.get(0)).hasMessageContaining("could not be written").hasMessageContaining("No space left");
        assertThat(directory().resolve("cut.tmp")).doesNotExist();
        assertThat(newest().round()).isEqualTo(7);
    }
}
