package laconic.actor.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Adapter;
import akka.serialization.ByteBufferSerializer;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.serialization.Serializer;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.typesafe.config.ConfigFactory;
import java.io.ByteArrayOutputStream;
import java.io.NotSerializableException;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;
import laconic.actor.wire.ActorSystems;
import laconic.actor.wire.AkkaSettings;
import laconic.actor.wire.TransportMessage;
import laconic.actor.wire.TransportSerializer;
import laconic.network.ClusterException;
import laconic.node.DismissalCause;
import laconic.node.Report.Finished.Cause;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import scala.util.Try;

/** Round-trips every network message through the serializer that the cluster's settings bind it to. */
class SerializationTest {

    /** Logging is off: it would report every mutated reference. */
    private static final ActorTestKit KIT = ActorTestKit.create(
            "laconic",
            AkkaSettings.member(ConfigFactory.parseString("akka.loglevel = OFF"), "worker", "127.0.0.1", 0, List.of()));

    private static final Serialization SERIALIZATION = SerializationExtension.get(Adapter.toClassic(KIT.system()));

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private static Object throughBytes(Object message) throws Exception {
        Serializer serializer = SERIALIZATION.findSerializerFor(message);
        String manifest = akka.serialization.Serializers.manifestFor(serializer, message);
        return SERIALIZATION
                .deserialize(SERIALIZATION.serialize(message).get(), serializer.identifier(), manifest)
                .get();
    }

    private static List<Control> control() {
        ActorRef<Commands.Submit> client = ref();
        ActorRef<Commands.Run> run = ref();
        ActorRef<Commands.Deployment> deployment = ref();
        ActorRef<Commands.Member> member = ref();
        ActorRef<Control.Echoed> link = ref();
        Map<Integer, ActorRef<Commands.Node>> nodes = Map.of(3, ref(), 4, ref());
        return List.of(
                new Control.Find(ref()),
                new Control.Found(List.of(ref()), List.of(member, ref()), 9),
                new Control.Submit("name = \"ü\"\n", 4, true, 9, client, "10.0.0.1:7"),
                new Control.Resume(-3, 40, 9, client),
                new Control.Started(Long.MIN_VALUE, true, -1, "name = x", run),
                new Control.Rejected(2, "data = a9a.txt: there is no such file", true, Cause.FORMER_FIRST),
                new Control.ListRuns(ref()),
                new Control.Cancel(5, ref()),
                new Control.Runs(ref(), List.of(new Run(5, "a", true, "round 7", 60))),
                new Control.Notice("waiting for 4 members, 2 are here"),
                new Control.Host(
                        -5,
                        "name = x",
                        List.of(3, 4),
                        List.of(-1L, 7L),
                        1L << 40,
                        true,
                        false,
                        Map.of("data", "77"),
                        deployment),
                new Control.Hosted(member, 5, nodes),
                new Control.Recall(9, deployment),
                new Control.Held(member, 5, nodes, true),
                new Control.Declined(member, 5, "data differs", Cause.FORMER_FIRST),
                new Control.Begin(7, 5, 1L << 40, List.of(-1L), List.of(5L, 6L), nodes, deployment),
                new Control.RunStatus(7, 5, "{\"round\":7}", deployment),
                new Control.Released(member, 5),
                new Control.Begun(member, 8),
                new Control.Broken(3, "java.lang.IllegalStateException: no"),
                new Control.Resolve("name = x", ref()),
                new Control.Resolved(false, "it runs no scripts"),
                new Control.Echo(new byte[] {1, -2}, 5, link),
                new Control.Echoed(new byte[] {3}),
                new Control.Dismiss(3, "the server's member was stopped", DismissalCause.STOPPED),
                new Control.End(7, true));
    }

    private static <T> ActorRef<T> ref() {
        return KIT.<T>createTestProbe().getRef();
    }

    private static List<TransportMessage> messages() {
        byte[] bytes = new byte[300];
        new Random(1).nextBytes(bytes);
        return List.of(
                new TransportMessage.Frame(bytes),
                new TransportMessage.Frame(new byte[0]),
                new TransportMessage.Piece(20, 1L << 40, true, false, bytes),
                new TransportMessage.Piece(0, 0, false, true, new byte[0]),
                new TransportMessage.Credit(300, Long.MAX_VALUE),
                new TransportMessage.Credit(0, 0),
                new TransportMessage.Credit(2, 4, 65_535, Long.MAX_VALUE));
    }

    @Test
    void everyControlMessageComesBack() throws Exception {
        for (Control message : control()) {
            assertThat(SERIALIZATION.findSerializerFor(message)).isInstanceOf(ControlSerializer.class);
            // Arrays are equal in what they hold, references in whom they name.
            assertThat(throughBytes(message))
                    .usingRecursiveComparison()
                    .withEqualsForType((a, b) -> a.equals(b), ActorRef.class)
                    .isEqualTo(message);
        }
        assertThat(control().stream().map(Object::getClass).collect(Collectors.toSet()))
                .containsExactlyInAnyOrder(Control.class.getPermittedSubclasses());
    }

    @Test
    void theAnswerOfAnotherReleaseIsReadSoThatItCanBeRefused() throws Exception {
        Control.Found found = new Control.Found(List.of(), List.of(), 9);
        int serializer = SERIALIZATION.findSerializerFor(found).identifier();
        CBORMapper cbor = new CBORMapper();
        ObjectNode fields =
                (ObjectNode) cbor.readTree(SERIALIZATION.serialize(found).get());
        assertThat(fields.put("later", 1).remove("release")).isNotNull();

        assertThat(SERIALIZATION
                        .deserialize(cbor.writeValueAsBytes(fields), serializer, "")
                        .get())
                .isEqualTo(new Control.Found(List.of(), List.of(), 0));
    }

    @Test
    void everyTransportMessageRoundTrips() throws Exception {
        for (TransportMessage message : messages()) {
            assertThat(SERIALIZATION.findSerializerFor(message)).isInstanceOf(TransportSerializer.class);
            assertThat(throughBytes(message)).usingRecursiveComparison().isEqualTo(message);
            ByteBuffer buffer = ByteBuffer.allocateDirect(1 << 10);
            ((ByteBufferSerializer) SERIALIZATION.findSerializerFor(message)).toBinary(message, buffer);
            assertThat(buffer.position()).as("announced size").isEqualTo(message.size());
        }
        Set<Class<?>> serialized = messages().stream().map(Object::getClass).collect(Collectors.toSet());
        assertThat(TransportMessage.class.getPermittedSubclasses())
                .as("Akka does not carry a direct frame")
                .filteredOn(kind -> kind != TransportMessage.Direct.class)
                .containsExactlyInAnyOrderElementsOf(serialized);
    }

    /** Bytes that nobody wrote give a message or the exception, whatever they are. */
    @Test
    void mutatedBytesAreReadOrRefused() throws Exception {
        Random random = new Random(7);
        List<Object> messages = new ArrayList<>(control());
        messages.addAll(messages());
        int refused = 0;
        for (int k = 0; k < 5000; k++) {
            Object message = messages.get(random.nextInt(messages.size()));
            Serializer serializer = SERIALIZATION.findSerializerFor(message);
            String manifest = akka.serialization.Serializers.manifestFor(serializer, message);
            byte[] bytes = SERIALIZATION.serialize(message).get();
            byte[] changed = Arrays.copyOf(bytes, random.nextInt(bytes.length + 2));
            if (changed.length > 0) {
                changed[random.nextInt(changed.length)] = (byte) random.nextInt(256);
            }
            Try<Object> read = SERIALIZATION.deserialize(changed, serializer.identifier(), manifest);
            if (read.isFailure()) {
                assertThat(read.failed().get()).isInstanceOf(NotSerializableException.class);
                refused++;
            }
        }
        assertThat(refused).isPositive();
    }

    @Test
    void compressedFramesAreRefused() throws Exception {
        byte[] bytes =
                SERIALIZATION.serialize(new Control.Notice("x".repeat(10_000))).get();
        ByteArrayOutputStream zipped = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(zipped)) {
            gzip.write(bytes);
        }
        byte[] lz4 = "LZ4\1\177\377\377\377........".getBytes(StandardCharsets.ISO_8859_1);
        int control = SERIALIZATION.findSerializerFor(new Control.Notice("")).identifier();
        for (byte[] frame : List.of(zipped.toByteArray(), lz4)) {
            assertThatThrownBy(
                            () -> SERIALIZATION.deserialize(frame, control, "").get())
                    .isInstanceOf(NotSerializableException.class)
                    .hasMessageStartingWith("not a control message");
        }
    }

    @Test
    void typesBeyondTheListAreRefused() {
        int control = SERIALIZATION.findSerializerFor(new Control.Notice("")).identifier();
        // {"type": "java.util.ArrayList"}
        ByteArrayOutputStream cbor = new ByteArrayOutputStream();
        cbor.write(0xA1);
        cbor.write(0x64);
        cbor.writeBytes("type".getBytes(StandardCharsets.US_ASCII));
        cbor.write(0x73);
        cbor.writeBytes("java.util.ArrayList".getBytes(StandardCharsets.US_ASCII));
        assertThatThrownBy(() -> SERIALIZATION
                        .deserialize(cbor.toByteArray(), control, "")
                        .get())
                .isInstanceOf(NotSerializableException.class)
                .hasMessageContaining("java.util.ArrayList");
    }

    @Test
    void javaSerializationIsOff() {
        record Sneaky(String text) implements Serializable {}
        assertThat(SERIALIZATION.serialize(new Sneaky("no")).isFailure()).isTrue();
        assertThatThrownBy(() -> ActorSystems.create(
                        akka.actor.typed.javadsl.Behaviors.empty(),
                        ConfigFactory.parseString("akka.actor.allow-java-serialization = on")
                                .withFallback(AkkaSettings.member(
                                        ConfigFactory.empty(), "worker", "127.0.0.1", 0, List.of())),
                        null))
                .isInstanceOf(ClusterException.class)
                .hasMessageContaining("stays off");
    }
}
