package laconic.network.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.util.Map;
import laconic.network.auth.Token;
import laconic.network.socket.ProxySettings;
import org.junit.jupiter.api.Test;

class SilenceTest {

    private static String sentence(Throwable obstacle, Map<String, String> variables) {
        Token token = new Token("first.invalid:2551", new byte[32], Token.newSecret());
        return Silence.sentence(token, " yet", obstacle, new ProxySettings(variables));
    }

    @Test
    void aFailedLookUpGetsOnlyItsOwnCauses() {
        assertThat(sentence(new IOException("there is no such host", new UnknownHostException()), Map.of()))
                .contains("name server")
                .doesNotContain("firewall", "ALL_PROXY");
    }

    @Test
    void aProxyThatIsPassedOverIsNamedWithoutItsPassword() {
        assertThat(sentence(new ConnectException("refused"), Map.of("ALL_PROXY", "socks5://ann:MadeUp@proxy:1080")))
                .contains("firewall", "ALL_PROXY is not used", "HTTPS_PROXY")
                .doesNotContain("MadeUp");
    }
}
