package laconic.network.socket;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the way of a link's further connections. Nothing is dialled; test_slurm.py runs a job with these variables. */
class WayTest {

    private static final ProxySettings PROXIES =
            new ProxySettings(Map.of("HTTPS_PROXY", "http://proxy.invalid:9", "NO_PROXY", "node1"));

    @Test
    void aNameThatNeedsNoProxyNeedsNoneAtItsIpAddress() throws Exception {
        HostPort named = new HostPort("node1", 2551);

        assertThat(Way.to(named, PROXIES).answeredAt("198.18.0.11"))
                .isEqualTo(new Way(named, new HostPort("198.18.0.11", 2551), null));
    }

    @Test
    void theProxysAddressDoesNotReplaceTheName() throws Exception {
        Way way = Way.to(new HostPort("node2", 2551), PROXIES);

        assertThat(way.proxy()).isNotNull();
        assertThat(way.answeredAt("198.18.0.9")).isEqualTo(way);
    }
}
