package laconic.script.process.child;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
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

    @Test
    void theNearestGroupCountsTheKills() throws IOException {
        Path machine = Files.writeString(root.resolve("vmstat"), "oom_kill 9\n");
        Files.writeString(
                Files.createDirectories(root.resolve("job")).resolve("memory.events"),
                "oom 7\noom_kill 2\noom_group_kill 0\n");
        Files.writeString(
                Files.createDirectories(root.resolve("memory")).resolve("memory.oom_control"),
                "oom_kill_disable 0\noom_kill 1\n");

        assertThat(MachineResources.memoryKills(Files.writeString(root.resolve("v2"), "0::/job/step\n"), root, machine))
                .isEqualTo(2);
        assertThat(MachineResources.memoryKills(
                        Files.writeString(root.resolve("v1"), "4:memory:/pod\n"), root, machine))
                .isEqualTo(1);
        assertThat(MachineResources.memoryKills(root.resolve("none"), root, machine))
                .isEqualTo(9);
    }

    @Test
    void onlyTheThirdKillForMemoryInAnHourEndsTheMachine() {
        AtomicLong counter = new AtomicLong(5);
        MemoryKills kills = new MemoryKills(counter::get, 1L << 30);
        List<String> said = new ArrayList<>();
        MemoryKills.onShortage(said::add);
        try {
            kills.onStart();
            assertThat(kills.onFailure("train.py", 0)).isEmpty();
            for (int minute : List.of(0, 61, 62, 63)) {
                assertThat(kills.endsMachine()).isFalse();
                kills.onStart();
                counter.incrementAndGet();
                long nanos = TimeUnit.MINUTES.toNanos(minute);
                assertThat(kills.onFailure("train.py", nanos))
                        .isPresent()
                        .isEqualTo(kills.onFailure("train.py", nanos));
            }
            assertThat(kills.endsMachine()).isTrue();
            assertThat(said).singleElement().asString().contains("train.py 3 times", "1024 MiB");
        } finally {
            MemoryKills.onShortage(null);
        }
    }
}
