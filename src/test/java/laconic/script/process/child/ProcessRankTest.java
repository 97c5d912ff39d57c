package laconic.script.process.child;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import laconic.process.Script;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which accelerators each process of a script is given. */
class ProcessRankTest {

    @TempDir
    private Path devices;

    private Map<String, String> ofSecond(Map<String, String> given) {
        return new ProcessRank(1, 2).environment(given, devices);
    }

    @Test
    void aContainerCountsItsAcceleratorsFromZero() throws IOException {
        for (String name : List.of("nvidia3", "nvidia6", "nvidiactl", "nvidia-uvm")) {
            Files.createFile(devices.resolve(name));
        }

        assertThat(ofSecond(Map.of())).containsEntry("CUDA_VISIBLE_DEVICES", "1");
        assertThat(new ProcessRank(2, 3).environment(Map.of(), devices)).containsEntry("CUDA_VISIBLE_DEVICES", "0");
    }

    @Test
    void aGroupSeesOneAcceleratorForEachOfItsProcesses() {
        assertThat(new ProcessRank(1, 2, 2).environment(Map.of("CUDA_VISIBLE_DEVICES", "4,5,6,7"), devices))
                .containsEntry("CUDA_VISIBLE_DEVICES", "6,7");
    }

    @Test
    void acceleratorsAreThoseThatTheUserHasChosen() {
        assertThat(ofSecond(Map.of("CUDA_VISIBLE_DEVICES", "4, 7"))).containsEntry("CUDA_VISIBLE_DEVICES", "7");
        assertThat(ofSecond(Map.of("HIP_VISIBLE_DEVICES", "4,7"))).containsEntry("HIP_VISIBLE_DEVICES", "7");
        assertThat(ofSecond(Map.of("ROCR_VISIBLE_DEVICES", "4,7"))).containsEntry("HIP_VISIBLE_DEVICES", "1");
        assertThat(ofSecond(Map.of("CUDA_VISIBLE_DEVICES", ""))).containsOnlyKeys("OMP_NUM_THREADS");
    }

    /** Under join, worker 0 starts before its member knows that it has no other worker. */
    @Test
    void aLoopSeesOneAcceleratorEvenIfItIsAloneOnItsMachine() {
        Map<String, String> given = Map.of("CUDA_VISIBLE_DEVICES", "4,5,6");

        for (int localWorkers : List.of(1, 3)) {
            assertThat(new ProcessRank(0, localWorkers).loopEnvironment(3, given, devices))
                    .containsEntry("CUDA_VISIBLE_DEVICES", "4");
            assertThat(new ProcessRank(0, localWorkers, 2).loopEnvironment(3, given, devices))
                    .containsEntry("CUDA_VISIBLE_DEVICES", "4,5");
        }
    }

    @Test
    void oneProcessMayHaveSeveralAccelerators() {
        Map<String, String> given = Map.of("CUDA_VISIBLE_DEVICES", "4,5,6,7", Script.GPUS, "2");

        assertThat(new ProcessRank(0, 1).loopEnvironment(3, given, devices))
                .containsEntry("CUDA_VISIBLE_DEVICES", "4,5");
        assertThat(ofSecond(given)).containsEntry("CUDA_VISIBLE_DEVICES", "6,7");
    }

    @Test
    void theOnlyWorkerOfARunSeesAllAccelerators() {
        assertThat(new ProcessRank(0, 1).loopEnvironment(1, Map.of("CUDA_VISIBLE_DEVICES", "4,5"), devices))
                .doesNotContainKey("CUDA_VISIBLE_DEVICES");
    }
}
