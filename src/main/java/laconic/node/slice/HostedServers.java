package laconic.node.slice;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import laconic.compress.coding.Ring;
import laconic.math.FloatStore;
import laconic.math.StateVector;
import laconic.node.Report;
import laconic.node.SliceMessage;
import laconic.node.event.RunEvent;
import laconic.node.server.ServerNode;
import laconic.replica.Outlet;
import laconic.replica.Replica;
import laconic.replica.SpareArrays;
import laconic.replica.Twins;

/** The slice servers of one {@link SlicedNode}. It starts a server when its slice comes here, and hands over the residual when the slice leaves. */
final class HostedServers {

    private final SlicedNode owner;
    private final SliceSetup setup;
    private final List<SliceWorker> workers;
    private final SortedMap<Integer, SliceServer> servers = new TreeMap<>();

    /** The old answers for machines that return; null for none. */
    private final Ring answers;

    /** The unfinished handover of each slice that has left this node. */
    private final SortedMap<Integer, ResidualHandover> handovers = new TreeMap<>();

    private final ServerRoom room;
    private final SpareArrays spares;

    /** By slice. A slice that comes back uses its store again. */
    private final Map<Integer, FloatStore> stores = new HashMap<>();

    /** The slices whose present servers use their stores. */
    private final BitSet onDisk = new BitSet();

    /** @param workers the node's, by slice */
    HostedServers(SlicedNode owner, SliceSetup setup, List<SliceWorker> workers, Ring answers, ServerRoom room) {
        this.owner = owner;
        this.setup = setup;
        this.workers = workers;
        this.answers = answers;
        this.room = room;
        spares = new SpareArrays(setup.slices().count());
    }

    /** In the order of their slices. */
    Collection<SliceServer> all() {
        return servers.values();
    }

    int[] slices() {
        return servers.keySet().stream().mapToInt(Integer::intValue).toArray();
    }

    boolean isEmpty() {
        return servers.isEmpty();
    }

    /** Null if the slice's server is not here. */
    ServerNode node(int slice) {
        return servers.containsKey(slice) ? servers.get(slice).node : null;
    }

    void ifHere(int slice, Consumer<SliceServer> action) {
        if (servers.containsKey(slice)) {
            action.accept(servers.get(slice));
        }
    }

    /** Replaces all servers by new ones for these slices. They have not started. */
    void create(IntStream slices) {
        servers.clear();
        slices.forEach(s -> servers.put(s, newServer(s)));
    }

    private SliceServer newServer(int slice) {
        SliceServer server =
                new SliceServer(owner, setup, slice, owner.host(slice).term());
        List<Replica> replicas = workers.get(slice).node.replicas();
        for (int s = 0; s < replicas.size(); s++) {
            if (server.node.shared(s, owner.self) instanceof Outlet outlet) {
                if (setup.fetchesInPlace()) {
                    Twins.join(outlet, replicas.get(s), spares);
                }
                if (answers != null) {
                    outlet.replayFrom(replicas.get(s).keepIncrements(answers));
                }
            }
        }
        placeVectors(slice, server.node);
        return server;
    }

    /** Moves a new server's vectors to the disk if the memory has no room for a further slice. */
    private void placeVectors(int slice, ServerNode server) {
        long inMemory = servers.keySet().stream()
                .filter(s -> !onDisk.get(s))
                .mapToLong(setup.slices()::width)
                .sum();
        onDisk.set(slice, inMemory + setup.slices().width(slice) > room.inMemory());
        if (onDisk.get(slice)) {
            FloatStore store = stores.computeIfAbsent(
                    slice, _ -> room.disk().apply(setup.slices().width(slice)));
            long position = 0;
            for (StateVector vector : server.vectors()) {
                vector.storeIn(store, position);
                position += vector.length();
            }
        }
    }

    void startAll() {
        servers.values().forEach(this::start);
    }

    private void start(SliceServer server) {
        server.node.onPeers(owner.assignment().reachable(), server);
        server.node.onStart(server);
    }

    /** Drops the server of a slice that has a new host. After a planned move, that server's residual follows the slice. */
    void onMoved(int slice, SliceMessage.Assignment before) {
        SliceServer previous = servers.remove(slice);
        workers.get(slice).node.replicas().forEach(Twins::part);
        handovers.remove(slice);
        if (previous != null
                && before.frozen().get(slice)
                && owner.host(slice).term() == before.hosts().get(slice).term() + 1) {
            handovers.put(slice, new ResidualHandover(workers.get(slice), previous.node, setup.plan()));
        }
    }

    /** Tells the servers that stay of a new assignment, and takes over the slices that have moved here. */
    void follow(SliceMessage.Assignment next, int[] moved) {
        for (SliceServer server : servers.values()) {
            if (moved.length > 0) {
                server.resume();
            }
            server.node.onPeers(next.reachable(), server);
        }
        int[] taken = Arrays.stream(moved)
                .filter(s -> owner.host(s).worker() == owner.self)
                .toArray();
        if (Arrays.stream(taken).anyMatch(s -> workers.get(s).node.isPartial())) {
            warnOfPartialModel(next.round());
        }
        Arrays.stream(taken).forEach(s -> takeOver(s, next.round()));
    }

    /** A fetch overwrites the model in place, so this worker has neither its old model nor the lost one. */
    private void warnOfPartialModel(long round) {
        String text = "Worker " + owner.self + " had fetched only a part of a newer model when that model was lost."
                + " The run goes on with a model whose parts may be of different rounds.";
        owner.out().report(new Report.Script(owner.self, Math.max(0, round), new RunEvent.Warning(text)));
    }

    private void takeOver(int slice, long round) {
        SliceWorker worker = workers.get(slice);
        SliceServer server = newServer(slice);
        server.node.takeOver(Math.max(round, worker.replicaRound()), worker.replicas());
        owner.observer().onTakeOver(slice, owner.host(slice).term(), server.node.nextRound(), worker.replicas());
        servers.put(slice, server);
        start(server);
    }

    Collection<ResidualHandover> handovers() {
        return handovers.values();
    }

    boolean handsOverAnyOf(BitSet slices) {
        return handovers.keySet().stream().anyMatch(slices::get);
    }

    void onResidualReply(int slice, SliceMessage.ResidualReply reply) {
        handovers.computeIfPresent(slice, (s, handover) -> handover.onReply(reply) ? null : handover);
    }
}
