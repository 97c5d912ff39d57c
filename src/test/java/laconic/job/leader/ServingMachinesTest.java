package laconic.job.leader;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServingMachinesTest {

    @Test
    void aShareWaitsForItsMachineAlsoAfterARestart(@TempDir Path folder) throws IOException {
        Map<String, String> addresses = Map.of("fast", "a:1", "slow", "b:1", "home", "");
        new ServingMachines(folder.resolve("machines"), addresses::get).onSeated("slow", List.of(2));
        ServingMachines machines = new ServingMachines(folder.resolve("machines"), addresses::get);
        machines.setShares(List.of(0, 1, 2));

        assertThat(IntStream.range(1, 4).map(slot -> machines.fit("slow", slot)))
                .containsExactly(1, 2, 0);
        assertThat(IntStream.range(1, 4).map(slot -> machines.fit("home", slot)))
                .containsExactly(0, 0, 1);
        machines.onSeated("home", List.of(1));
        assertThat(machines.mayServe(1)).isFalse();
        machines.onSeated("fast", List.of(1));
        assertThat(machines.mayServe(1)).isTrue();
    }
}
