package laconic.network.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HexFormat;
import java.util.List;
import laconic.compress.coding.DecodeException;
import org.junit.jupiter.api.Test;

/** Tests what follows from a shared secret, and what a machine without it cannot do. */
class SharedInvitationTest {

    private static final String SECRET = "0123456789abcdef".repeat(2);
    private static final List<String> LEADERS = List.of("a.example:2551", "[fd00::2]:2551");

    /** The token's secret is from Python's hmac. Stored runs know the server by its name. */
    @Test
    void everyMachineAndEveryReleaseDerivesTheSameKeys() throws Exception {
        Token token =
                Token.parse(new SharedInvitation(LEADERS, SECRET, "").token().text());

        assertThat(HexFormat.of().formatHex(token.pass().secret())).isEqualTo("cc299e4ee930c7521fa10147e69eaf42");
        assertThat(token.serverName()).isEqualTo("server-ba25be67b2b335a2");
        assertThat(token.addresses()).isEqualTo(LEADERS);
        assertThat(token.hasElection()).isTrue();
    }

    /** 88ec26c3 has sealed these bytes. Its secret is longer than a block of SHA-256, and is not ASCII. */
    @Test
    void aStateThatAnEarlierReleaseHasSealedOpens() throws Exception {
        SharedInvitation invitation =
                new SharedInvitation(LEADERS, "ü" + "0123456789abcdef".repeat(5), "zweiter Läufer");
        byte[] sealed = HexFormat.of().parseHex("26b6db68954ca1108f80ff9ab92e89671dfbcfb2a3bb1d2b3361595d5ae04c");

        assertThat(invitation.unseal(sealed)).containsExactly(1, 2, 3);
    }

    @Test
    void onlyItsRunOpensASealedState() throws Exception {
        byte[] sealed = new SharedInvitation(LEADERS, SECRET, "").seal(new byte[] {1, 2, 3});

        assertThat(new SharedInvitation(List.of("moved:1"), SECRET, "").unseal(sealed))
                .containsExactly(1, 2, 3);
        assertThatThrownBy(() -> new SharedInvitation(LEADERS, SECRET, "second").unseal(sealed))
                .isInstanceOf(DecodeException.class);
    }

    @Test
    void badInputIsRefusedWithoutTheSecret() {
        assertThatThrownBy(() -> new SharedInvitation(LEADERS, "password", ""))
                .hasMessageContaining("at least 32")
                .hasMessageNotContaining("password");
        assertThatThrownBy(() -> new SharedInvitation(List.of("a:1", "a:1"), SECRET, ""))
                .hasMessageContaining("given twice");
        assertThatThrownBy(() -> new SharedInvitation(List.of("0.0.0.0:1"), SECRET, ""))
                .hasMessageContaining("cannot be dialled");
    }
}
