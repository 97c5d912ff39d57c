package laconic.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import laconic.compress.coding.Chunks;
import laconic.compress.coding.SavedState;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.node.WorkerDisk;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** Tests that a machine's checkpoints serve any rank. */
@Isolated
class CheckpointFilesTest {

    @TempDir
    private Path folder;

    private Path write(int worker, long round, long secondsAgo) throws Exception {
        new CheckpointFiles(folder, worker)
                .write(new StateWriter().number(round).saved());
        return Files.setLastModifiedTime(
                folder.resolve("worker-" + worker + ".model"),
                FileTime.from(Instant.now().minusSeconds(secondsAgo)));
    }

    private long read(int worker) throws Exception {
        return new StateReader(new CheckpointFiles(folder, worker).read()).number();
    }

    @Test
    void aCheckpointThatLeavesTheCacheIsReadWhole() throws Exception {
        byte[] part = new byte[1 << 20];
        new Random(1).nextBytes(part);
        CheckpointFiles files = new CheckpointFiles(folder, 0);

        files.write(new SavedState(Collections.nCopies(70, part)));

        assertThat(files.read().parts()).hasSize(70).allMatch(each -> Arrays.equals(each, part));
    }

    @Test
    void eachRankReadsTheNewestCheckpointThatIsWhole() throws Exception {
        Path older = write(0, 20, 200);
        Path newer = write(2, 40, 100);
        assertThat(new long[] {read(0), read(1), read(2)}).containsOnly(40);

        Files.writeString(newer, "damaged");
        assertThat(read(2)).isEqualTo(20);
        Files.delete(older);
        assertThatThrownBy(() -> read(2)).isInstanceOf(WorkerDisk.Failure.class);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void zerosTakeLittleDiskAndAReleasedCheckpointHoldsNoFile() throws Exception {
        byte[] bytes = new byte[9 << 20];
        bytes[5_000_000] = 7;
        CheckpointFiles files = new CheckpointFiles(folder, 0);
        files.write(new SavedState(List.of(bytes)));

        Process du = new ProcessBuilder("du", "-k", files.file().toString()).start();
        assertThat(Long.parseLong(du.inputReader().readLine().split("\t")[0])).isLessThan(500);
        SavedState saved = files.read();
        assertThat(Arrays.mismatch(saved.chunks().toBytes(), bytes)).isEqualTo(-1);
        saved.release();
        assertThatThrownBy(() -> saved.chunks().toBytes()).hasCauseInstanceOf(ClosedChannelException.class);
    }

    @Test
    void theFileOfAFormerRankGoesAndThatOfAnotherWorkerStays() throws Exception {
        Path former = write(0, 20, 500);
        Path other = write(2, 40, 150);
        write(1, 40, 100);

        write(1, 60, 0);

        assertThat(former).doesNotExist();
        assertThat(other).exists();
    }

    @Test
    void aMachineNamesItsFailingDiskOnce() throws Exception {
        Files.createDirectories(folder.resolve("worker-1.model.new/in the way"));
        Logger log = (Logger) LoggerFactory.getLogger("laconic.store");
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        log.addAppender(lines);
        try {
            assertThatThrownBy(() -> write(1, 20, 0)).isInstanceOf(WorkerDisk.Failure.class);
            assertThatThrownBy(() -> write(1, 40, 0)).isInstanceOf(WorkerDisk.Failure.class);
        } finally {
            log.detachAppender(lines);
        }
        assertThat(lines.list)
                .singleElement()
                .asString()
                .startsWith("[WARN] this machine cannot write its checkpoint in " + folder);
    }

    @Test
    void aWriteThatHangsFailsAndLeavesTheLastCheckpoint() throws Exception {
        write(0, 20, 0);
        CompletableFuture<byte[]> disk = new CompletableFuture<>();
        SavedState hanging = new StateWriter()
                .borrowing(true)
                .number(40)
                .rest(new Chunks.Chunk(1, disk::join))
                .saved();

        try {
            assertThatThrownBy(new CheckpointFiles(folder, 0).writeLater(hanging, Duration.ofMillis(50))::await)
                    .hasMessage("the disk has not finished a write in time");
            assertThat(read(0)).isEqualTo(20);
        } finally {
            disk.complete(new byte[1]);
            CompletableFuture.runAsync(() -> {}, CheckpointFiles.WRITER).join();
        }

        assertThat(read(0)).isEqualTo(20);
        new CheckpointFiles(folder, 0)
                .writeLater(new StateWriter().number(60).saved())
                .await();
        assertThat(read(0)).isEqualTo(60);
    }
}
