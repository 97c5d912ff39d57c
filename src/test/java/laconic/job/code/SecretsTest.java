package laconic.job.code;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import laconic.network.auth.Token;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** All secrets here are made up. They are put together at run time, so that no scanner takes them for leaks. */
class SecretsTest {

    private static final String RANDOM = "MadeUp12".repeat(4) + "abc";

    @TempDir
    Path folder;

    private Optional<String> in(String name, String text) throws IOException {
        return new Secrets(List.of("the-runs-own", "")).in(name, Files.writeString(folder.resolve(name), text));
    }

    @Test
    void knowsCredentialsByTheirNames() {
        assertThat(
                        ("secrets|credentials|secrets.prod.yaml|secrets.yaml~|#secrets.yaml#|credentials-alice.json|secrets.py"
                                        + "|my_secrets.py|secrets_local.py|api_keys.py|token.json|hf_token.txt|rclone.conf|kaggle (1).json"
                                        + "|prod.env.bak|b.KEY|id_rsa|me_accessKeys.csv|rootkey.csv|client_secret_1.json|secrets copy.yaml")
                                .split("\\|"))
                .allMatch(Secrets::isNamedSo);
        assertThat(
                        ("tokenizer.py token_counter.py keys.py token.py tokens.py secret_sharing.py secrets_manager.py env.py"
                                        + " tokenizer.json added_tokens.json token_classification.yaml secret.jpg secretary.txt")
                                .split(" "))
                .noneMatch(Secrets::isNamedSo);
    }

    @Test
    void knowsSecretsInAnyText() throws Exception {
        byte[] key = KeyPairGenerator.getInstance("EC")
                .generateKeyPair()
                .getPrivate()
                .getEncoded();
        String pem = "-----BEGIN PRIVATE KEY-----\n" + Base64.getEncoder().encodeToString(key);
        for (String secret : List.of(
                pem,
                pem.replace("\n", "\\n"),
                "# An invitation of Laconic. Whoever has this file can join",
                "leaders = 127.0.0.1:2551\nsecret = abc\n",
                "#laconic crc32c e3069283\n",
                new Token("127.0.0.1:1", new byte[32], Token.newSecret()).text(),
                "x the-runs-own x",
                "LACONIC_SECRET=" + RANDOM + " laconic join",
                "os.environ['LACONIC_SECRET'] = '" + RANDOM + "'",
                "hf_" + RANDOM,
                "ghp_" + RANDOM,
                "AKIA" + "MADEUP12".repeat(2),
                "sk-" + RANDOM,
                "sk-ant-" + RANDOM,
                "wandb.login(key='" + "0f".repeat(20) + "')",
                "AIza" + RANDOM,
                "xoxb-1" + RANDOM,
                "--index-url https://ann:" + RANDOM + "@example.org/simple")) {
            assertThat(in("a.txt", secret)).as(secret).isPresent();
        }
    }

    @Test
    void knowsALiteralPassword() throws IOException {
        assertThat(in("a.yaml", "db:\n  password: MadeUp\n")).isPresent();
        assertThat(in("a.json", "{\"apiKey\": \"MadeUp\"}")).isPresent();
        assertThat(in("a.ini", "aws_secret_access_key = " + RANDOM)).isPresent();
        assertThat(in("a.toml", "token = '" + RANDOM + "'")).isPresent();
        assertThat(in("a.py", "DB_PASSWORD: str = 'MadeUp'")).isPresent();
    }

    @Test
    void placeholdersAndHashesAreNoSecrets() throws IOException {
        assertThat(in("a.yaml", """
                password: ${oc.env:PASSWORD}
                api_key: null
                hf_token: ???
                access_token: YOUR_TOKEN
                hub_token: "<token>"
                password:
                  file: elsewhere
                pad_token: "[PAD]"
                eos_token: endoftext
                index: https://ann:${TOKEN}@example.org:8080/a@b
                git: ssh://git@example.org:22/a.git@v1
                run: LACONIC_SECRET=$(openssl rand -hex 16)
                """ + "hash: sha256:" + "0f".repeat(32))).isEmpty();
        assertThat(in("a.py", """
                HEADER = '-----BEGIN PRIVATE KEY-----'
                connect(password=password, api_key=os.environ["API_KEY"], hf_token=f"{token}")
                if password == "short": hf_hub_download_with_a_very_long_name_of_its_own()
                task = "risk-adjusted-task-of-a-very-long-name-with-dashes"
                """)).isEmpty();
    }

    @Test
    void findsASecretAnywhereInALargeFile() throws IOException {
        for (int place : new int[] {4090, (1 << 20) + 4090, 3_000_000}) {
            assertThat(in("uv.lock", " ".repeat(place) + "hf_" + RANDOM + " ".repeat(5000)))
                    .isPresent();
        }
    }

    @Test
    void aDocstringMayShowAnExample() throws IOException {
        String function = "def connect(url):\n    \"\"\"Such as:\n\n    %s\n    \"\"\"\n    %s\n";
        String example = "connect('db://scott:tiger@localhost', password='hunter2')";
        assertThat(in("a.py", function.formatted(example, "pass"))).isEmpty();
        assertThat(in("a.py", "#!/usr/bin/python\n'''" + example + "'''")).isEmpty();

        assertThat(in("a.py", function.formatted("", example))).isPresent();
        assertThat(in("a.py", function.formatted("password='" + RANDOM + "'", "pass")))
                .isPresent();
        assertThat(in("a.py", "SETTINGS = '''\n" + example + "'''")).isPresent();
    }
}
