package laconic.network.link;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import laconic.network.frame.CompositeBuffer;

/**
 * A message between two endpoints. A link that ends loses packets, and their senders retry.
 *
 * @param from the endpoint that has made it. A receiver believes this only if the packet comes from the server endpoint, which relays
 * @param to the endpoint; for Akka's bytes followed by {@code :port}, and for a frame also by a space and the actor
 */
public record Packet(Kind kind, String from, String to, CompositeBuffer content) implements LinkMessage {

    /** The order is the format on a link. */
    public enum Kind {
        /** Only in {@link PacketCodec}: a {@link Signal}. */
        SIGNAL,
        /** Akka's stream number, and whole frames of Akka. */
        AKKA,
        /** A frame for a node. */
        FRAME,
        /** From the server endpoint: the directory of all endpoints. */
        DIRECTORY,
        /** A sentence for the user. */
        NOTICE,
        /** From the server endpoint: send {@link Filler}, and report the rates from now on. */
        MEASURE,
        FILLER,
        /** To the server endpoint: the rates of some {@link LinkMeter}s. From the server endpoint: what {@link laconic.network.routing.LinkRates} knows. */
        RATE,
        /** From the server endpoint: a {@link laconic.node.event.Fault} that hits the receiver now. */
        FAULT,
        /** From a new leader's server endpoint: the machines that its directory lacks are lost. */
        TAKEOVER,
        /** From the server endpoint: the name of a member that the cluster has removed while the link was down. */
        REMOVED,
        /** From the server endpoint: the run is over, and its members are dismissed. */
        END,
        /** From the server endpoint: the injected limits of the receiver's bandwidth. */
        LIMIT
    }

    /** So the header fits into the smallest {@link Chunk}, also after the server endpoint has put in the sender's name. */
    private static final int NAME_BYTES_MAX = 1200;

    public Packet(Kind kind, String from, String to, byte[] bytes) {
        this(kind, from, to, CompositeBuffer.of(bytes));
    }

    void writeHeader(DataOutputStream out) throws IOException {
        out.write(kind.ordinal());
        out.writeUTF(from);
        out.writeUTF(to);
    }

    static String readName(DataInputStream in) throws IOException {
        int before = in.available();
        String name = in.readUTF();
        if (before - in.available() > NAME_BYTES_MAX) {
            throw new IOException("a name of more than " + NAME_BYTES_MAX + " bytes");
        }
        return name;
    }

    public String endpoint() {
        int colon = to.indexOf(':');
        return colon < 0 ? to : to.substring(0, colon);
    }

    public Packet withFrom(String endpoint) {
        return new Packet(kind, endpoint, to, content);
    }
}
