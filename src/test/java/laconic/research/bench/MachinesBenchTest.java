package laconic.research.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
@Tag("slow")
class MachinesBenchTest {

    @Test
    void machinesWithOpenPortsGoOnAfterALoss() throws IOException, InterruptedException {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();

        new MachinesBench(10_000, 0.1, true, new PrintStream(printed, true, StandardCharsets.UTF_8)).run(4, true);

        assertThat(printed.toString(StandardCharsets.UTF_8)).contains("\"killed\":1,\"go_on\":3}");
    }
}
