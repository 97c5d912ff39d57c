package laconic.actor.protocol;

import akka.actor.ExtendedActorSystem;
import akka.serialization.SerializerWithStringManifest;
import akka.serialization.jackson.JacksonObjectMapperProvider;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import java.io.IOException;
import java.io.NotSerializableException;
import java.util.Optional;

/**
 * Serializes the cluster's {@link Control} messages as CBOR, using Jackson and Akka's modules for actor references.
 *
 * <p>Akka's own Jackson serializer inflates compressed frames to any length that they announce. This one rejects them as invalid CBOR.
 */
public final class ControlSerializer extends SerializerWithStringManifest {

    private static final int IDENTIFIER = 7_264_002;
    private static final int DEPTH_MAX = 8;
    private static final int TEXT_MAX = 1 << 20;
    private static final int NUMBER_MAX = 100;
    private static final String MANIFEST = "";

    private final ExtendedActorSystem system;
    private volatile ObjectMapper made;

    /** Akka calls this constructor with a 20 s time-out, too short to build the mapper on an overloaded machine. So the mapper is lazy. */
    public ControlSerializer(ExtendedActorSystem system) {
        this.system = system;
    }

    private ObjectMapper cbor() {
        if (made == null) {
            made = mapper(system);
        }
        return made;
    }

    private static ObjectMapper mapper(ExtendedActorSystem system) {
        CBORFactory factory = CBORFactory.builder()
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNestingDepth(DEPTH_MAX)
                        .maxStringLength(TEXT_MAX)
                        .maxNumberLength(NUMBER_MAX)
                        .build())
                .build();
        return JacksonObjectMapperProvider.get(system)
                .create("jackson-cbor", Optional.of(factory))
                .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
                .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                // The message of another release must be read, so that its sender learns why it is refused.
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    }

    @Override
    public int identifier() {
        return IDENTIFIER;
    }

    @Override
    public String manifest(Object message) {
        return MANIFEST;
    }

    @Override
    public byte[] toBinary(Object message) {
        try {
            return cbor().writerFor(Control.class).writeValueAsBytes(message);
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot write " + message, e);
        }
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
        try {
            return cbor().readValue(bytes, Control.class);
        } catch (IOException e) {
            throw new NotSerializableException("not a control message: " + e.getMessage());
        }
    }
}
