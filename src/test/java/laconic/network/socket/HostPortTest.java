package laconic.network.socket;

import static org.assertj.core.api.Assertions.assertThat;

import laconic.network.ClusterException;
import laconic.network.auth.Token;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HostPortTest {

    @ParameterizedTest
    @CsvSource({
        "10.0.0.1:2551, 10.0.0.1, 2551",
        "gpu_1.example:65535, gpu_1.example, 65535",
        "[2001:db8::1]:443, 2001:db8::1, 443",
        "[::ffff:10.0.0.1]:1, ::ffff:10.0.0.1, 1"
    })
    void anAddressSurvivesItsToken(String text, String host, int port) throws ClusterException {
        Token token = Token.parse(new Token(text, new byte[32], Token.newSecret()).text());

        assertThat(HostPort.parse(token.address()))
                .isEqualTo(new HostPort(host, port))
                .hasToString(text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a",
                "a:0",
                "a:65536",
                ":1",
                "a b:1",
                "2001:db8::1:443",
                "[::1]",
                "[::1:1",
                "[a]:1",
                "[1::2::3]:1"
            })
    void otherFormsAreRefused(String text) {
        assertThat(HostPort.parse(text)).isNull();
    }
}
