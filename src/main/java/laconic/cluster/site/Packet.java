package laconic.cluster.site;

import java.io.DataOutputStream;
import java.io.IOException;
import laconic.frame.CompositeBuffer;

/**
 * A message between two sites. A link that breaks loses packets, and their senders retry.
 *
 * @param from the site that has made it. A receiver believes this only if the packet comes from the first site, which relays
 * @param to the site; for Akka's bytes followed by {@code :port}, and for a frame also by a space and the actor
 */
record Packet(Kind kind, String from, String to, CompositeBuffer content) {

    /** The order is the format on a link. */
    enum Kind {
        HEARTBEAT,
        /** Akka's stream number, and whole frames of Akka. */
        AKKA,
        /** A frame for a node. */
        FRAME,
        /** From the first site: a {@link Directory}. */
        DIRECTORY,
        /** A sentence for the user. To the first site: why the sender is refused. */
        NOTICE,
        /** From the first site: begin to measure the links. See {@link Filler}. */
        MEASURE,
        FILLER,
        /** To the first site: a report of {@link Filler}. From the first site: what {@link LinkRates} knows. */
        RATE,
        /** From the first site: a {@link laconic.node.Fault} that hits the receiver now. */
        FAULT
    }

    Packet(Kind kind, String from, String to, byte[] bytes) {
        this(kind, from, to, CompositeBuffer.of(bytes));
    }

    void writeHeader(DataOutputStream out) throws IOException {
        out.write(kind.ordinal());
        out.writeUTF(from);
        out.writeUTF(to);
    }

    String site() {
        int colon = to.indexOf(':');
        return colon < 0 ? to : to.substring(0, colon);
    }

    Packet withFrom(String site) {
        return new Packet(kind, site, to, content);
    }
}
