package laconic.node.slice;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.method.ServerMethod;
import laconic.node.Message;
import laconic.node.SliceMessage;

/**
 * Partitions the model's coordinates into slices, each with its own server on a worker. Slice s starts at the worker {@link #host}.
 *
 * @param methods one for each slice, over that slice's coordinates
 * @param bounds slice s has the coordinates from bounds[s] to bounds[s + 1], exclusive
 * @param n the number of workers
 */
public record Slices(List<ServerMethod> methods, SliceLayout layout, long[] bounds, int n) {

    public int count() {
        return methods.size();
    }

    long width(int slice) {
        return bounds[slice + 1] - bounds[slice];
    }

    /** The worker at which a slice has its first server. */
    public int host(int slice) {
        return layout.hosts().get(slice);
    }

    SliceMessage.Assignment firstAssignment() {
        BitSet all = new BitSet();
        all.set(0, n);
        List<SliceMessage.Host> hosts = IntStream.range(0, count())
                .mapToObj(s -> new SliceMessage.Host(host(s), 0))
                .toList();
        return new SliceMessage.Assignment(
                0, Message.Downlink.NONE, all, Collections.nCopies(n, -1L), hosts, new BitSet());
    }

    static void save(SliceMessage.Assignment assignment, StateWriter out) {
        out.count(assignment.number())
                .number(assignment.round())
                .workers(assignment.reachable().stream().toArray());
        assignment.hosts().forEach(host -> out.number(host.worker()).count(host.term()));
    }

    /** Reads what {@link #save} wrote. Formats before 4 have none. */
    SliceMessage.Assignment load(StateReader in) throws DecodeException {
        if (in.isBefore(4)) {
            return firstAssignment();
        }
        long number = in.count();
        long round = in.number();
        BitSet reachable = new BitSet();
        Arrays.stream(in.workers(n)).forEach(reachable::set);
        List<SliceMessage.Host> hosts = new ArrayList<>();
        while (hosts.size() < count()) {
            hosts.add(new SliceMessage.Host(in.worker(n), in.size()));
        }
        return new SliceMessage.Assignment(number, round, reachable, Collections.nCopies(n, -1L), hosts, new BitSet());
    }

    /** Wraps a message to or from a slice's server with slice and term. In term 0 a host's lowest slice needs no wrapper. */
    Message addressed(int slice, int term, Message message) {
        return term == 0 && slice % layout.parts() == 0 ? message : new SliceMessage.Addressed(slice, term, message);
    }

    /**
     * The reverse of {@link #addressed}.
     *
     * @param host the worker at the server's end of the message
     * @return null unless the message belongs to the slice's present server
     */
    SliceMessage.Addressed unwrap(Message message, int host, SliceMessage.Assignment assignment) {
        SliceMessage.Addressed addressed = message instanceof SliceMessage.Addressed it
                ? it
                : new SliceMessage.Addressed(layout.at(host), 0, message);
        boolean present = addressed.slice() >= 0
                && addressed.slice() < count()
                && assignment.hosts().get(addressed.slice()).equals(new SliceMessage.Host(host, addressed.term()));
        return present ? addressed : null;
    }
}
