package laconic.actor.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import laconic.Ports;
import laconic.actor.member.JoinDiagnosis.Finding;
import org.junit.jupiter.api.Test;

/** Tests which findings are faults, and when a finding names {@code --invite}. The loopback stands in for another machine. */
class JoinDiagnosisTest {

    private static final String OWN = "192.168.2.2:4000";
    private static final long SECOND = 1_000_000_000L;

    private final JoinDiagnosis ofRemote = new JoinDiagnosis(null, address -> true);
    private final JoinDiagnosis ofLocal = new JoinDiagnosis(null, address -> false);

    @Test
    void aServerThatHasNotStartedIsNoFault() {
        String seed = "127.0.0.1:" + Ports.handOver(Ports.reserve());

        assertThat(ofLocal.probe(seed, OWN, 0, false)).isEqualTo(Finding.waiting("cannot connect to " + seed + " yet"));
        Finding remote = ofRemote.probe(seed, OWN, 0, false);
        assertThat(remote.isFault()).isFalse();
        assertThat(remote.text()).contains("127.0.0.1 is none of this machine's addresses", "--invite");
    }

    @Test
    void aServerThatStaysSilentCannotConnectBack() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
            String seed = "127.0.0.1:" + silent.getLocalPort();
            Finding waiting = Finding.waiting(seed + " listens, and has not let this machine in yet");

            assertThat(ofRemote.probe(seed, OWN, 100 * SECOND, false)).isEqualTo(waiting);
            assertThat(ofRemote.probe(seed, OWN, 129 * SECOND, false)).isEqualTo(waiting);
            Finding late = ofRemote.probe(seed, OWN, 130 * SECOND, false);
            assertThat(late.isFault()).isTrue();
            assertThat(late.text()).contains("cannot connect back to " + OWN, "--invite");
            assertThat(ofRemote.probe(seed, OWN, 101 * SECOND, true)).isEqualTo(late);
            assertThat(ofLocal.probe(seed, OWN, 0, true)).isEqualTo(waiting);
        }
    }
}
