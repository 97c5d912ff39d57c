package laconic.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MachineLimitsTest {

    @TempDir
    Path root;

    @Test
    void theLimitOfAParentGroupCounts() throws IOException {
        Files.writeString(Files.createDirectories(root.resolve("job/step")).resolve("memory.max"), "max\n");
        Files.writeString(root.resolve("job/memory.max"), "4096\n");

        assertThat(MachineResources.groupLimit(Files.writeString(root.resolve("own"), "0::/job/step\n"), root))
                .isEqualTo(4096);
        Files.writeString(
                Files.createDirectories(root.resolve("memory/job")).resolve("memory.limit_in_bytes"), "8192\n");
        assertThat(MachineResources.groupLimit(
                        Files.writeString(root.resolve("first"), "4:memory:/job\n1:cpu:/job\n0::/\n"), root))
                .isEqualTo(8192);
        assertThat(MachineResources.groupLimit(root.resolve("none"), root)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void theDriversProgramCountsGpusWithoutTheirInstances() throws IOException {
        Path program = Files.writeString(
                root.resolve("smi"), "#!/bin/sh\necho 'GPU 0: A'; echo '  MIG 1g'; echo 'GPU 1: B'\n");
        program.toFile().setExecutable(true);

        assertThat(ProcessRank.listedGpus(program.toString())).isEqualTo(2);
        assertThat(ProcessRank.listedGpus(root.resolve("none").toString())).isZero();
    }
}
