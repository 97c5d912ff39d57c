package laconic.actor.member;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ExtendedActorSystem;
import akka.serialization.SerializerWithStringManifest;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.InputStream;
import java.io.NotSerializableException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import laconic.actor.host.Program;
import laconic.actor.host.Programs;
import laconic.actor.protocol.Control;
import laconic.actor.protocol.ControlSerializer;
import laconic.math.SeededRandomness;
import laconic.node.Report;
import laconic.objective.GeneratedProblems;
import laconic.objective.Problem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What reaches a member, and by which transport. */
class TransportTest {

    private static final int WORKERS = 2;

    private Members members;

    @AfterEach
    void stop() {
        members.stop();
    }

    private static double sent(ClusterMember member, String transport) throws IOException {
        String meter = "laconic_transport_sent_bytes_total{transport=\"" + transport + "\"} ";
        URI address = URI.create("http://127.0.0.1:" + member.metricsPort() + "/metrics");
        try (InputStream page = address.toURL().openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(meter))
                    .mapToDouble(line -> Double.parseDouble(line.substring(meter.length())))
                    .sum();
        }
    }

    /** A gradient of 60 000 numbers is larger than a piece. */
    @ParameterizedTest
    @CsvSource({"60000, 30, on", "60000, 30, off", "10, 1000, on"})
    void runHasTheDigestOfAPlainLoopWithAndWithoutDirectConnections(
            int dimension, int rounds, String direct, @TempDir Path directory) throws Exception {
        Problem problem = GeneratedProblems.meanEstimation(WORKERS, dimension, new SeededRandomness(1, WORKERS));
        Program.Assembler assembler =
                text -> Programs.program(WORKERS, false, new TreeMap<>(), Programs.gd(problem, rounds));
        Path file = Files.writeString(
                directory.resolve("worker.conf"),
                "role = worker, port = 0, seeds = [\"127.0.0.1:1\"], direct = " + direct);
        members = new Members(assembler);
        List<ClusterMember> both =
                List.of(members.server(), members.worker(MemberConfig.read(file).akka()));

        List<Report> reports = new ArrayList<>();
        Members.run(members.seed(), 1, "gd", reports::add, notice -> {});

        assertThat(Programs.digest(reports))
                .isEqualTo(Programs.digest(
                        Programs.inLoop(WORKERS, assembler.assemble("gd").factory())));
        for (ClusterMember member : both) {
            assertThat(sent(member, "akka")).isPositive();
            assertThat(sent(member, "direct") > 0).isEqualTo(direct.equals("on"));
        }
    }

    /** Loses the first dismissal. A member that reads its first control message slowly is in the same position. */
    public static final class LossySerializer extends SerializerWithStringManifest {

        private final ControlSerializer real;
        private final AtomicBoolean lost = new AtomicBoolean();

        public LossySerializer(ExtendedActorSystem system) {
            real = new ControlSerializer(system);
        }

        @Override
        public int identifier() {
            return real.identifier();
        }

        @Override
        public String manifest(Object message) {
            return real.manifest(message);
        }

        @Override
        public byte[] toBinary(Object message) {
            return real.toBinary(message);
        }

        @Override
        public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
            Object message = real.fromBinary(bytes, manifest);
            if (message instanceof Control.Dismiss && !lost.getAndSet(true)) {
                throw new NotSerializableException("lost on purpose");
            }
            return message;
        }
    }

    @Test
    void memberIsNotRemovedBeforeItHasTheExitCode() throws Exception {
        members = new Members(text -> null);
        ClusterMember server = members.server();
        ClusterMember worker = members.worker(ConfigFactory.parseMap(
                Map.of("akka.actor.serializers.laconic-control", LossySerializer.class.getName())));
        Control.Dismiss dismiss = new Control.Dismiss(2, "the script has a mistake");

        server.dismissAll(dismiss);

        assertThat(worker.dismissal()).isCompletedWithValue(dismiss);
    }
}
