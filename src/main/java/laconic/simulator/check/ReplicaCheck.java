package laconic.simulator.check;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import laconic.experiment.trial.Trial;
import laconic.method.ServerMethod;
import laconic.method.SummedGossip;
import laconic.node.Epoch;
import laconic.node.Node;
import laconic.node.gossip.AsynchronousPeerNode;
import laconic.node.gossip.PeerNode;
import laconic.node.server.ServerNode;
import laconic.node.server.WorkerNode;
import laconic.node.slice.SlicedNode;
import laconic.replica.Replica;
import laconic.replica.Stream;

/** Checks the replicas in a simulated run: equal versions must have equal digests, and both ends of a gossip edge must agree. */
final class ReplicaCheck {

    private static final long VERSIONS_RETAINED = 1000;

    private final Trial trial;
    private final Node[] nodes;
    private final Consumer<String> wrong;
    private final int streams;
    /** Whether nodes hold copies at all, and not one sum of them. */
    final boolean exist;
    /** For each asynchronous peer, the digests of the vectors that it has sent, by version. */
    private final List<TreeMap<Long, Set<Long>>> shown = new ArrayList<>();

    private long compared;

    /**
     * @param nodes the newest process of each; read at every check
     * @param wrong receives a short description of each violation
     */
    ReplicaCheck(Trial trial, Node[] nodes, Consumer<String> wrong) {
        this.trial = trial;
        this.nodes = nodes;
        this.wrong = wrong;
        streams =
                trial.method() instanceof ServerMethod method ? method.streams().size() : 0;
        exist = !(trial.method() instanceof SummedGossip);
        for (int i = 0; i < trial.n(); i++) {
            shown.add(new TreeMap<>());
        }
    }

    /** How many times two copies of one version have been compared. */
    long compared() {
        return compared;
    }

    /**
     * Compares a node's replicas with those of the other nodes.
     *
     * @param term of the newest server; workers that do not know this term yet are skipped
     */
    void check(int i, int term) {
        if (nodes[i] instanceof WorkerNode worker && !worker.joining() && worker.term() >= term) {
            ServerNode server = (ServerNode) nodes[trial.n()];
            for (int s = 0; s < streams; s++) {
                compare("worker " + i, server.shared(s, i), worker.replica(s));
            }
        } else if (nodes[i] instanceof SlicedNode worker) {
            check(worker, i);
        } else if (exist && nodes[i] instanceof PeerNode peer) {
            for (int j : trial.mixing().neighbours(i)) {
                PeerNode neighbour = (PeerNode) nodes[j];
                if (inOneEpoch(peer, i, neighbour, j)) {
                    compare("peers " + i + " and " + j, peer.shown(), neighbour.copyOf(i));
                    compare("peers " + j + " and " + i, neighbour.shown(), peer.copyOf(j));
                }
            }
            checkWeights(peer, i);
        } else if (nodes[i] instanceof AsynchronousPeerNode peer) {
            check(peer, i);
        }
    }

    /** A worker has a server for each slice. */
    private void check(SlicedNode worker, int i) {
        for (int slice = 0; slice < trial.slices().count(); slice++) {
            SlicedNode host = (SlicedNode) nodes[worker.host(slice).worker()];
            boolean together = host.host(slice).equals(worker.host(slice))
                    && host.server(slice) != null
                    && worker.worker(slice) != null;
            int count = trial.slices().methods().get(slice).streams().size();
            for (int s = 0; together && s < count; s++) {
                compare(
                        "worker " + i + " in slice " + slice,
                        host.server(slice).shared(s, i),
                        worker.worker(slice).replica(s));
            }
        }
    }

    /** The vectors that peers have sent are retained for as long as an edge may lag. */
    private void check(AsynchronousPeerNode peer, int i) {
        shown.get(i)
                .computeIfAbsent(peer.shown().version(), any -> new HashSet<>())
                .add(peer.shown().digest());
        shown.get(i).headMap(peer.shown().version() - VERSIONS_RETAINED).clear();
        for (int j : trial.mixing().neighbours(i)) {
            Set<Long> expected = shown.get(j).get(peer.copyOf(j).version());
            compared += expected == null ? 0 : 1;
            if (expected != null && !expected.contains(peer.copyOf(j).digest())) {
                wrong.accept("peer " + i + "'s copy of " + j
                        + "'s vector has another digest at version "
                        + peer.copyOf(j).version());
            }
        }
        int lagMax = trial.experiment().lagMax();
        if (peer.lagSeen() > lagMax) {
            wrong.accept("peer " + i + " was " + peer.lagSeen() + " steps ahead of an edge, where " + lagMax
                    + " are allowed");
        }
    }

    /** Whether the edge's copies have begun: where an end returned, they do so with its first whole vector. */
    private static boolean inOneEpoch(PeerNode one, int i, PeerNode other, int j) {
        Epoch epoch = one.epoch();
        if (epoch == null || other.epoch() == null || other.epoch().number() != epoch.number()) {
            return false;
        }
        boolean anew = epoch.returning().get(i) || epoch.returning().get(j);
        long first = anew ? epoch.tick() + 1 : 0;
        return one.copyOf(j).version() >= first && other.copyOf(i).version() >= first;
    }

    /** I14: a peer's weights of its neighbours are between 0 and 1, and each neighbour gives the peer the same weight. */
    private void checkWeights(PeerNode peer, int i) {
        double sum = 0;
        for (int j : trial.mixing().neighbours(i)) {
            double weight = peer.weight(j);
            sum += weight;
            PeerNode other = (PeerNode) nodes[j];
            boolean agree = trial.mixing().period() > 1
                    || peer.epoch() == null
                    || other.epoch() == null
                    || peer.epoch().number() != other.epoch().number()
                    || peer.isSuspended(j)
                    || other.isSuspended(i)
                    || weight == other.weight(i);
            if (weight < 0 || !agree) {
                wrong.accept("edge " + i + "-" + j + " weighs " + weight + " and " + other.weight(i));
            }
        }
        if (sum > 1 + 1e-9) {
            wrong.accept("peer " + i + " takes " + sum + " of its neighbours");
        }
    }

    private void compare(String who, Replica one, Replica other) {
        if (one.stream().mode() == Stream.Mode.MESSAGE || one.version() != other.version() || one.version() == 0) {
            return;
        }
        compared++;
        if (one.digest() != other.digest()) {
            wrong.accept(who + ": " + one.stream() + " has two digests at version " + one.version());
        }
    }
}
