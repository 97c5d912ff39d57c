package laconic.network.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import laconic.network.ClusterException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the tokens for one name. */
class TokenTest {
    private final SharedInvitation shared =
            new SharedInvitation(List.of("127.0.0.1:7", "127.0.0.1:8"), "0123456789abcdef".repeat(2), "");
    private final Token common = shared.token();
    private final Token lima = common.forName("lima", shared.identity());

    TokenTest() throws ClusterException {}

    @Test
    void theTextKeepsAllParts() throws ClusterException {
        Invitation first = Invitation.create();
        Token shortest = first.token("a:1").forName("b", first.identity());
        Token longest = common.forName("n".repeat(Pass.NAME_LENGTH_MAX), shared.identity());

        for (Token token : List.of(lima, shortest, longest)) {
            assertThat(token.text()).startsWith("lac3_");
            assertThat(Token.parse(token.text() + "\n"))
                    .usingRecursiveComparison()
                    .isEqualTo(token);
        }
    }

    /** Python's module {@code hmac} has computed the expected values. */
    @Test
    void theDerivationIsAStoredFormat() {
        assertThat(lima.pass().secret()).asHexString().isEqualToIgnoringCase("79126969640ec54bf0d00b8d4c3d0347");
        assertThat(lima.peerPass().secret()).asHexString().isEqualToIgnoringCase("b7422ad6fbcdb69d0d07f920c0ac63aa");
    }

    @Test
    void theTextLacksTheCommonSecret() {
        byte[] bytes = Base64.getUrlDecoder().decode(lima.text().substring("lac3_".length()));

        assertThat(HexFormat.of().formatHex(bytes))
                .contains(HexFormat.of().formatHex(lima.pass().secret()))
                .doesNotContain(HexFormat.of().formatHex(common.pass().secret()));
    }

    @Test
    void everyDamageIsFound() {
        String text = lima.text();
        for (int at = 0; at < text.length(); at++) {
            assertDamaged(text.substring(0, at) + (text.charAt(at) == 'A' ? 'B' : 'A') + text.substring(at + 1));
            assertDamaged(text.substring(0, at));
        }
        assertDamaged(text.replaceFirst("lac3", "lac1"));
        assertDamaged(text.replaceFirst("lac3", "lac2"));
        assertDamaged(common.text().replaceFirst("lac2", "lac3"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-x", "a/b", "a b", "a\nb"})
    void aTextWithAForbiddenNameIsRefused(String name) {
        assertDamaged(common.forName(name, shared.identity()).text());
    }

    private static void assertDamaged(String text) {
        assertThatThrownBy(() -> Token.parse(text)).as(text).hasMessageStartingWith("the token is damaged");
    }

    @Test
    void onlyTheOwnersKeyMakesAPassForAName() {
        TlsIdentity key = shared.identity();
        Pass renamed = new Pass(Pass.Kind.OWN, "oslo", lima.pass().secret());
        Pass homeMade = common.forName("lima", TlsIdentity.create()).pass();

        assertThat(common.accepts(lima.pass(), key)).isTrue();
        assertThat(common.accepts(renamed, key)).isFalse();
        assertThat(common.accepts(homeMade, key)).isFalse();
    }

    @Test
    void aSecretFitsOnlyItsOwnKind() {
        for (Pass pass : List.of(common.pass(), lima.pass(), lima.peerPass())) {
            assertThat(Pass.Kind.values())
                    .filteredOn(kind -> common.accepts(new Pass(kind, "lima", pass.secret()), shared.identity()))
                    .containsExactly(pass.kind());
        }
    }

    @Test
    void aMachinesNameChangesNoTokenAndProvesNothing() {
        assertThat(lima.shownBy("oslo").pass().machine()).isEqualTo("lima");
        assertThat(common.shownBy("oslo").pass().machine()).isEqualTo("oslo");
        assertThat(common.shownBy("oslo").name()).isEmpty();
        assertThat(common.shownBy("oslo").text()).isEqualTo(common.text());
    }
}
