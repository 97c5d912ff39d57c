package laconic.method;

import java.util.List;
import java.util.stream.Collectors;
import laconic.compress.Identity;
import laconic.compress.Wire;
import laconic.replica.Stream;

/** Validates a method's {@link Stream}s, and explains declarations that their constructor accepts but no run could use. */
public final class StreamRules {

    private StreamRules() {}

    /**
     * A clause that says what is wrong with a method's streams, and what is allowed; null if they are valid.
     *
     * @param n workers or peers
     */
    public static String broken(Method method, int n) {
        if (method instanceof GossipMethod gossip) {
            Stream shown = gossip.stream();
            return shown.way() == Stream.Way.EDGE
                    ? broken(shown, n)
                    : "its " + shown + " has a server at one end; it must be one of Stream.edge";
        }
        ServerMethod server = (ServerMethod) method;
        List<Stream> streams = server.streams();
        if (!streams.equals(server.streams())) {
            return "its streams() makes new ones at every call; it must give the same objects";
        }
        if (streams.stream().noneMatch(each -> each.way() == Stream.Way.UP)) {
            return "no stream goes from its workers to the server; it must have one of Stream.memory or Stream.messages";
        }
        for (Stream each : streams) {
            String broken = each.way() == Stream.Way.EDGE
                    ? "its " + each + " goes from peer to peer; with a server it must be one of Stream.broadcast,"
                            + " perWorker, memory or messages"
                    : broken(each, n);
            if (broken != null) {
                return broken;
            }
        }
        return together(streams);
    }

    private static String broken(Stream stream, int n) {
        boolean up = stream.way() == Stream.Way.UP;
        int least = up ? n : 1;
        int most = stream.way() == Stream.Way.EDGE ? 1 : n;
        if (stream.copies() < least || stream.copies() > most) {
            return "its " + stream + " has " + stream.copies() + " copies; it must have "
                    + (least == most ? least + (up ? ", one for each worker" : "") : "from 1 to " + n);
        }
        if ((stream.mode() == Stream.Mode.LOG) == up) {
            return "its " + stream + " is in mode " + stream.mode() + "; it must be in "
                    + (up ? "COMMIT or MESSAGE" : "LOG");
        }
        int length = stream.origin().length();
        if (stream.mode() != Stream.Mode.MESSAGE && stream.fold().adds() && stream.width() != length) {
            return "its " + stream + " adds increments of " + stream.width() + " numbers to a state of " + length
                    + "; they must be as many, or have a Fold of their own";
        }
        try {
            stream.compressor().member(0, n).encoder(stream.width(), Wire.FLOAT64);
            return null;
        } catch (IllegalArgumentException e) {
            return "its " + stream + " cannot be compressed: " + e.getMessage();
        }
    }

    /** Refuses streams that share their random numbers: their compressors would not be independent. */
    private static String together(List<Stream> streams) {
        return streams.stream()
                .filter(each -> !(each.compressor() instanceof Identity))
                .collect(Collectors.groupingBy(each -> each.way() + " " + each.purpose()))
                .values()
                .stream()
                .filter(same -> same.size() > 1)
                .map(same -> "its " + same.get(0) + " and " + same.get(1)
                        + " draw the same random numbers; one of them must have others, as by"
                        + " drawing(Purpose.UP_SECOND)")
                .findFirst()
                .orElse(null);
    }
}
