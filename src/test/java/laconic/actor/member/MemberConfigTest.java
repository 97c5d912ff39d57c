package laconic.actor.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import laconic.actor.wire.AkkaSettings;
import laconic.experiment.BadInputException;
import laconic.network.tls.TlsEngines;
import laconic.store.WorkerFolders;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the parsing and defaults of a cluster member's configuration file. */
class MemberConfigTest {

    @TempDir
    private Path directory;

    private MemberConfig read(String text) throws Exception {
        Path file = directory.resolve("member.conf");
        Files.writeString(file, text);
        return MemberConfig.read(file);
    }

    @Test
    void theUnitForSystemdLeavesJavasOptionsToTheLauncher() {
        assertThat(Path.of("cluster-config", "systemd", "laconic@.service"))
                .content()
                .contains("install laconic /opt/laconic/laconic\n", "\nExecStart=/opt/laconic/laconic node ");
    }

    @Test
    void leastFileGetsTheDefaults() throws Exception {
        MemberConfig config = read("role = worker, port = 2552, seeds = [\"10.0.0.1:2551\"]");
        assertThat(config.role()).isEqualTo(MemberConfig.Role.WORKER);
        assertThat(config.host()).isEqualTo("127.0.0.1");
        assertThat(config.port()).isEqualTo(2552);
        assertThat(config.seeds()).containsExactly("10.0.0.1:2551");
        assertThat(config.joinTimeout()).isEqualTo(Duration.ofSeconds(60));
        assertThat(config.metrics()).isEqualTo(Members.metrics(0));
        assertThat(config.akka().entrySet()).isEmpty();
    }

    @Test
    void serverStoresItsRunsByDefault() throws Exception {
        String least = ", port = 2552, seeds = [\"10.0.0.1:2551\"]";
        MemberConfig.Recovery server = read("role = server" + least).recovery();
        assertThat(server.states()).isEqualTo(Path.of("laconic-state"));
        assertThat(read("role = server, state = /var/lib/runs" + least)
                        .recovery()
                        .states())
                .isEqualTo(Path.of("/var/lib/runs"));
        assertThat(read("role = server, state = \"\"" + least).recovery().states())
                .isNull();
        MemberConfig.Recovery worker =
                read("role = worker, server-timeout = 3m" + least).recovery();
        assertThat(worker)
                .isEqualTo(new MemberConfig.Recovery(null, -1, Duration.ofMinutes(3), WorkerFolders.ofUser()));
        assertThat(read("role = worker, state = /var/lib/runs" + least)
                        .recovery()
                        .workers()
                        .root())
                .isEqualTo(Path.of("/var/lib/runs/workers"));
        assertThat(server.serverTimeout()).isEqualTo(Duration.ofMinutes(10));
    }

    @Test
    void seedsMayComeFromTheEnvironmentAsOneString() throws Exception {
        MemberConfig config = read("role = peer, port = 0, seeds = \"10.0.0.1:2551, 10.0.0.2:2551\"");
        assertThat(config.seeds()).containsExactly("10.0.0.1:2551", "10.0.0.2:2551");
    }

    @ParameterizedTest
    @ValueSource(strings = {"server", "worker", "peer"})
    void shippedFilesAreGood(String role) throws Exception {
        MemberConfig config = MemberConfig.read(Path.of("cluster-config", role + ".conf"));
        assertThat(config.role().configName()).isEqualTo(role);
        var akka = AkkaSettings.member(config.akka(), role, config.host(), config.port(), config.seeds());
        assertThat(akka.getString("akka.cluster.downing-provider-class")).isEqualTo(MemberRemoval.class.getName());
        assertThat(akka.getBoolean("akka.actor.allow-java-serialization")).isFalse();
        assertThat(akka.getString("akka.remote.artery.transport")).isEqualTo("tcp");
        assertThat(akka.getStringList("akka.cluster.seed-nodes")).isEqualTo(List.of("akka://laconic@127.0.0.1:2551"));
        assertThat(akka.getStringList("akka.cluster.roles")).containsExactly(role);
        assertThat(akka.getDuration("akka.cluster.typed.receptionist.prune-removed-older-than"))
                .as("a member that waits long to join keeps its registration")
                .isGreaterThan(config.joinTimeout().multipliedBy(10));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "port = 70000 | , line 3: port = 70000 is not allowed; it must be a whole number from 0 to 65535",
                "port = many | , line 3: port = many is not allowed; it must be a whole number",
                "host = 0.0.0.0 | , line 3: host = 0.0.0.0 is no address that others can dial",
                "prot = 1 | , line 3: prot is not a key of a member; the nearest are port, ",
                "role = boss | , line 3: role = boss is not allowed; it must be one of server, worker, peer",
                "seeds = [\"10.0.0.1\"] | , line 3: seeds[0] = 10.0.0.1 is not allowed; it must be host:port",
                "seeds = [] | , line 3: seeds is empty; a member joins through at least one",
                "metrics.prot = 1 | , line 3: metrics.prot is not a key of metrics; its keys are enabled, host, port, ",
                "metrics.link = fast | , line 3: metrics.link = fast is not allowed; it must be bits per second",
                "tls.key = x | , line 3: tls.key is not a key of tls; its keys are directory",
                "plaintext = maybe | , line 3: plaintext = maybe is not allowed; it must be true or false",
                "metrics = off | , line 3: metrics = off is not allowed; it must be a section { … } with the keys",
                "akka = off | , line 3: akka = off is not allowed; it must be a section { … }",
                "join-timeout = soon | , line 3: join-timeout = soon is not allowed; it must be a duration with its unit",
                "port = [ | , line 3: this [ has no closing ]"
            })
    void badInputIsOneSentenceThatNamesTheLine(String line, String expected) {
        String good = "role = worker\nport = 2552, seeds = [\"10.0.0.1:2551\"]\n";
        assertThatThrownBy(() -> read(good + line + "\n"))
                .isInstanceOf(BadInputException.class)
                .hasMessageContaining("member.conf" + expected);
    }

    @Test
    void discoveryReplacesSeeds() throws Exception {
        String least = "role = worker, port = 0, host = 10.0.0.7\n";
        String discovery =
                "discovery { method = kubernetes-api, service = laconic, contact-points = 2, port = 8558 }\n";
        MemberConfig config = read(least + discovery + "host-domain = train.pod.cluster.local, ready = training");
        assertThat(config.seeds()).isEmpty();
        assertThat(config.host()).isEqualTo("10-0-0-7.train.pod.cluster.local");
        var akka = AkkaSettings.member(config.akka(), "worker", config.host(), 0, config.seeds());
        assertThat(akka.getStringList("akka.cluster.seed-nodes")).isEmpty();
        assertThat(akka.getString("akka.remote.artery.bind.hostname")).isEqualTo("10.0.0.7");
        assertThat(akka.getString("akka.management.http.hostname")).isEqualTo("10.0.0.7");
        assertThat(akka.getInt("akka.management.cluster.bootstrap.contact-point-discovery.required-contact-point-nr"))
                .isEqualTo(2);
        assertThat(akka.getBoolean(AkkaSettings.READY_WHEN_TRAINING)).isTrue();
        assertThatThrownBy(() -> read(least + discovery + "seeds = [\"10.0.0.1:2551\"]"))
                .hasMessageContaining("a member has one of them");
        assertThatThrownBy(() -> read(least + discovery + "discovery.contact-points = 1"))
                .hasMessageContaining(
                        "discovery.contact-points = 1 is not allowed; it must be a whole number from 2 to");
        assertThatThrownBy(() -> read(least + discovery + "ready = soon")).hasMessageContaining("joined, training");
    }

    @Test
    void tlsAndPlaintextBecomeSettingsOfAkka() throws Exception {
        String least = "role = worker, port = 0, seeds = [\"10.0.0.1:2551\"]\n";
        MemberConfig config = read(least + "tls.directory = /etc/laconic/tls, akka.loglevel = OFF");
        var akka = AkkaSettings.member(config.akka(), "worker", "127.0.0.1", 0, config.seeds());
        assertThat(akka.getString("akka.remote.artery.transport")).isEqualTo("tls-tcp");
        assertThat(akka.getString("akka.remote.artery.ssl.ssl-engine-provider"))
                .isEqualTo("laconic.network.tls.TlsEngines");
        assertThat(akka.getString(TlsEngines.DIRECTORY)).isEqualTo("/etc/laconic/tls");
        assertThat(akka.getString("akka.loglevel")).isEqualTo("OFF");
        assertThat(read(least + "plaintext = on").akka().getBoolean(AkkaSettings.PLAINTEXT))
                .isTrue();
        assertThat(read(least + "tls.directory = \"\"").akka().hasPath(TlsEngines.DIRECTORY))
                .isFalse();
    }

    @Test
    void missingFileAndMissingKeysAreNamed() {
        assertThatThrownBy(() -> MemberConfig.read(directory.resolve("none.conf")))
                .isInstanceOf(BadInputException.class)
                .hasMessageContaining("none.conf cannot be read");
        assertThatThrownBy(() -> read("role = worker, seeds = [\"10.0.0.1:2551\"]"))
                .isInstanceOf(BadInputException.class)
                .hasMessageContaining("member.conf: port is missing");
    }
}
