package laconic.network.connection;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Optional;
import laconic.network.Release;
import laconic.network.auth.Pass;
import laconic.network.auth.Token;
import laconic.network.connection.Hello.Purpose;
import laconic.network.connection.Hello.Route;

/** The bytes of a {@link Hello}. All kinds have the same fields. */
final class HelloCodec {

    private static final int GREETING = 'L' << 24 | 's' << 16 | 't' << 8 | Release.NUMBER;

    private record Fields(String name, long number, int port, Route route) {}

    private HelloCodec() {}

    static void write(Hello hello, DataOutputStream out) throws IOException {
        Fields fields = fields(hello);
        out.writeInt(GREETING);
        out.write(hello.pass().secret());
        out.write(hello.pass().kind().ordinal());
        out.writeUTF(hello.pass().machine());
        out.writeUTF(fields.name);
        out.write(hello.purpose().ordinal());
        out.writeLong(fields.number);
        out.writeShort(fields.port);
        out.writeBoolean(fields.route != null);
        if (fields.route != null) {
            out.writeUTF(fields.route.peer());
            out.writeByte(fields.route.place());
        }
    }

    private static Fields fields(Hello hello) {
        return switch (hello) {
            case Hello.Link it -> new Fields(it.name(), it.link(), it.port(), it.route());
            case Hello.Election it -> new Fields(it.machine(), it.ageNanos(), 0, new Route(it.addresses(), it.place()));
            case Hello.Call it -> new Fields("", 0, 0, it.route());
        };
    }

    /** The result is empty if the bytes are of another release. */
    static Optional<Hello> read(DataInputStream in) throws IOException {
        if (in.readInt() != GREETING) {
            return Optional.empty();
        }
        byte[] secret = in.readNBytes(Token.SECRET_BYTES);
        Pass pass = new Pass(Connection.readKind(in, Pass.Kind.values()), in.readUTF(), secret);
        String name = in.readUTF();
        Purpose purpose = Connection.readKind(in, Purpose.values());
        long number = in.readLong();
        int port = in.readUnsignedShort();
        Route route = in.readBoolean() ? new Route(in.readUTF(), in.readByte()) : null;
        if (purpose == Purpose.ELECTION && route == null) {
            throw new IOException("an election's greeting has no addresses");
        }
        return Optional.of(
                switch (purpose) {
                    case CONTROL, BULK, PROBE, RESUME -> new Hello.Link(pass, purpose, name, number, port, route);
                    case ELECTION -> new Hello.Election(pass, name, number, route.peer(), route.place());
                    case MIRROR,
                            STOP,
                            KEEPER,
                            FILES,
                            IDENTIFY,
                            REMOVE,
                            OUTPUT,
                            LOG,
                            STATUS,
                            PAGE,
                            CODE,
                            REFUSAL,
                            MODEL -> new Hello.Call(pass, purpose, route);
                });
    }
}
