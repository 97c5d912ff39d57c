package laconic.experiment.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.script.process.ModelDescription.Moments;
import laconic.store.FolderRoom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the need of disk for seven billion parameters with Adam. The model has 28 GB, and the moments 56. */
class DiskPlanTest {

    private static final long GB = 1_000_000_000L;
    private static final DiskPlan PLAN =
            new DiskPlan(28 * GB, 28 * GB, new Moments(56 * GB, 56 * GB), 24_500_000_000L, 0, false, 1);

    private static FolderRoom room(String path, String disk, long free, long stored) {
        return new FolderRoom(Path.of(path), disk, free * GB, stored * GB);
    }

    private static DiskPlan.Folders oneDisk(long free, long stored) {
        return new DiskPlan.Folders(
                room("/state", "a", free, stored),
                room("/tmp", "a", free, 0),
                Optional.of(room("/runs", "a", free, 0)),
                true);
    }

    /** The initial model, the checkpoint and a stop's model file have 4 bytes each, two states 16, and old answers 3.5. */
    @Test
    void thePeakIsBelow32BytesAParameter() {
        assertThat(PLAN.check(oneDisk(193, 0)))
                .containsExactly("this machine needs up to 220.5 GB on the disk of /state (193.0 GB are free)");
    }

    @Test
    void aServerThatIsShortOfMemoryNeedsMore() {
        assertThat(PLAN.withServers(18 * GB).peak()).isEqualTo(238_500_000_000L);
    }

    @Test
    void theRunPrintsItsNeedBesideThatOfMemory() {
        String text = """
                workers = 2, local.steps = 4, fragments = 8, slice-shares = [1, 0], precision.model = float32, range = 1000000
                problem { type = process, script = a.py, layers = ["w 1000x100000"], loop = true }
                method { type = double-squeeze, step = 1, up { type = block-signs }, down { type = block-signs } }
                """;

        assertThat(Trial.of(Experiment.parse(text, "test", Path.of(""), List.of()), null, null)
                        .notes())
                .contains("disk = up to 3.2 GB on a machine with one worker and Adam");
    }

    /** One checkpoint with its state has 84 GB, and a model file of 16 bits 14. */
    @Test
    void aDiskWithoutRoomForOneCheckpointIsRefused() {
        assertThatThrownBy(() -> PLAN.check(oneDisk(97, 0)))
                .isInstanceOf(BadInputException.class)
                .hasMessage("the run needs at least 98.0 GB more on the disk of /state, but 97.0 GB are free;"
                        + " free some space, or name another disk with LACONIC_STATE");
        assertThat(PLAN.check(oneDisk(98, 0)).getLast()).startsWith("warning: the run may need 192.5 GB more");
    }

    @Test
    void aContinuedRunNeedsRoomOnlyForItsNewFiles() {
        assertThat(PLAN.check(oneDisk(81, 112))).hasSize(1);
        assertThat(PLAN.check(oneDisk(14, 112)).getLast()).startsWith("warning: the run may need 80.5 GB more");
        assertThatThrownBy(() -> PLAN.check(oneDisk(13, 112)))
                .hasMessageContainingAll("14.0 GB more on the disk of /runs", "--out");
    }

    @Test
    void eachDiskCountsForItselfAndTheSpareFolderAvoidsARefusal() {
        DiskPlan.Folders folders = new DiskPlan.Folders(
                room("/state", "a", 50, 0), room("/tmp", "b", 60, 0), Optional.of(room("/runs", "c", 99, 0)), false);

        assertThat(PLAN.check(folders))
                .containsExactly(
                        "this machine needs up to 168.0 GB on the disk of /state (50.0 GB are free), and 52.5 GB on the disk of /tmp"
                                + " (60.0 GB are free), and 28.0 GB on the disk of /runs (99.0 GB are free)",
                        "warning: the run may need 140.0 GB more on the disk of /state, but 50.0 GB are free; free some space,"
                                + " or name another disk with LACONIC_STATE");
    }

    @Test
    void aFolderCountsOnlyTheRunsFilesAndMayBeMissing(@TempDir Path folder) throws Exception {
        for (String name : List.of("start", "worker-1.state-20", "notes")) {
            Files.write(folder.resolve(name), new byte[100]);
        }
        FolderRoom room = FolderRoom.of(folder).orElseThrow();

        assertThat(room.stored()).isEqualTo(200);
        assertThat(FolderRoom.of(folder.resolve("a/b")).orElseThrow().disk()).isEqualTo(room.disk());
    }
}
