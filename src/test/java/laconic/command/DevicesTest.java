package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import laconic.Laconic;
import laconic.experiment.Experiment;
import laconic.node.Column;
import laconic.node.Row;
import laconic.script.process.PythonScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the example docs/examples/gossip, in which peers do not wait for slow devices. It stops at a larger loss. */
@Tag("long")
class DevicesTest {

    private static final Path FILE = Path.of("docs", "examples", "gossip", "devices.conf");

    @Test
    @Tag("slow")
    void slowDevicesAreNotWaitedFor() throws InterruptedException {
        PythonScripts.assumePython("torch");

        assertThat(seconds("asynchronous")).isLessThan(seconds("synchronous") / 3);
    }

    private static double seconds(String mode) {
        Laconic.Result result = Laconic.simulate(Experiment.read(FILE, List.of("mode.type=" + mode, "stop.gap=0.1")));
        Row last = result.rows().get(result.rows().size() - 1);
        assertThat(last.loss()).isLessThanOrEqualTo(0.1);
        assertThat(result.rows()).anyMatch(row -> row.get(Column.LIVE_PEERS) < 16);
        return last.get(Column.TIME_S);
    }
}
