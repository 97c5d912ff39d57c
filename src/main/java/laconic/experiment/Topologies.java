package laconic.experiment;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import laconic.math.Randomness;
import laconic.math.SeededRandomness;
import laconic.method.topology.EdgeList;
import laconic.method.topology.FailingEdges;
import laconic.method.topology.Graph;
import laconic.method.topology.Mixing;
import laconic.method.topology.MixingMatrix;
import laconic.method.topology.OnePeerExponential;
import laconic.method.topology.RandomGraph;
import laconic.method.topology.RandomMatching;

/** The catalogue entries of the gossip topologies: communication graphs and their mixing weights. */
public final class Topologies {

    enum Weights {
        UNIFORM("1/(maximum degree + 1) on every edge", edges -> MixingMatrix.uniform(edges.graph())),
        METROPOLIS("Metropolis-Hastings: 1/(1 + max(deg_i, deg_j))", edges -> MixingMatrix.metropolis(edges.graph())),
        GIVEN("the third column of the edges file", EdgeList::given);

        private final String summary;
        private final Function<EdgeList, MixingMatrix> matrix;

        Weights(String summary, Function<EdgeList, MixingMatrix> matrix) {
            this.summary = summary;
            this.matrix = matrix;
        }

        String summary() {
            return summary;
        }
    }

    private static final String ONE_PEER = "one-peer-exponential";

    static final Key<Weights> WEIGHTS =
            Key.of("weights", Kind.choice(Weights.class), Weights.METROPOLIS, "weights of the average over neighbours");
    private static final Key<Double> ACTIVATION =
            Key.optional("activation", Kind.share(), "probability that an edge exists in a tick; absent: always");
    private static final Key<Long> ROWS =
            Key.required("rows", Kind.whole(1, 1 << 20), "rows; rows times columns must be workers");
    private static final Key<Long> COLUMNS = Key.required("columns", Kind.whole(1, 1 << 20), "columns");
    private static final Key<Double> PROBABILITY = Key.required("probability", Kind.share(), "probability of an edge");
    private static final Key<Long> DEGREE = Key.required("degree", Kind.whole(1, 1 << 20), "neighbours of a node");
    private static final Key<Double> REWIRE =
            Key.of("rewire", Kind.share(), 0.1, "probability that an edge is rewired");
    private static final Key<String> EDGES = Key.required(
            "edges",
            Kind.text("a file of lines i j or i j weight", ".*\\S.*"),
            "edges; nodes count from 0, # starts a comment, the path is relative to the experiment file");

    /** The inputs of a graph besides its settings: the number of peers, and the directory that files are relative to. */
    public record Given(int n, Path directory, Randomness randomness) {}

    interface Builder {
        Mixing make(Settings settings, Given given);
    }

    static final List<Entry<Builder>> ENTRIES = List.of(
            graph("ring", "i ~ i + 1 mod n", Graph::ring),
            graph("chain", "i ~ i + 1", Graph::chain),
            graph("star", "node 0 ~ every other", Graph::star),
            new Entry<>(
                    "torus",
                    "graph",
                    "a rows x columns grid, wrapped around; node number = row columns + column",
                    "",
                    List.of(ROWS, COLUMNS, WEIGHTS, ACTIVATION),
                    "rows = 3, columns = 3",
                    (s, given) -> weighted(s, given, torus(s, given.n))),
            graph("hypercube", "i ~ i xor 2^k; n a power of two", Graph::hypercube),
            graph("exponential", "i ~ i + 2^k mod n", Graph::exponential),
            graph("complete", "every pair", Graph::complete),
            random(
                    "erdos-renyi",
                    "each pair with the same probability; drawn again until connected",
                    List.of(PROBABILITY),
                    s -> new RandomGraph.ErdosRenyi(s.get(PROBABILITY))),
            random("random-regular", "every node with the same number of neighbours", List.of(DEGREE), s -> {
                return new RandomGraph.RandomRegular(s.get(DEGREE).intValue());
            }),
            random("small-world", "a ring lattice with some edges rewired", List.of(DEGREE, REWIRE), s -> {
                return new RandomGraph.SmallWorld(s.get(DEGREE).intValue(), s.get(REWIRE));
            }),
            graph("davis", "Davis Southern women: 18 women and 14 events, n = 32", Topologies::davis),
            new Entry<>(
                    "file",
                    "graph",
                    "the edges of a file",
                    "",
                    List.of(EDGES, WEIGHTS, ACTIVATION),
                    (s, given) -> weighted(s, given, edges(s, given))),
            new Entry<>(
                    ONE_PEER,
                    "sequence",
                    "in tick t node i averages with i xor 2^(t mod log2 n); n a power of two",
                    "Ying et al. 2021, arXiv:2110.13363",
                    List.of(),
                    (s, given) -> new OnePeerExponential(given.n)),
            new Entry<>(
                    "random-matching",
                    "sequence",
                    "random pairs average in each tick; odd n leaves one node alone",
                    "after Boyd et al. 2006, Randomized Gossip Algorithms",
                    List.of(),
                    (s, given) -> new RandomMatching(given.n, given.randomness)));

    private Topologies() {}

    public static List<String> names() {
        return ENTRIES.stream().map(Entry::name).toList();
    }

    /** The ticks after which a sequence of graphs repeats; 1 for a fixed or a random graph. */
    static int period(Part<Builder> topology, int n) {
        return topology.name().equals(ONE_PEER)
                ? mixing(topology, new Given(n, null, null)).period()
                : 1;
    }

    private static Entry<Builder> graph(String name, String summary, IntFunction<Graph> graph) {
        Builder builder = (s, given) -> weighted(s, given, graph.apply(given.n));
        return new Entry<>(name, "graph", summary, "", List.of(WEIGHTS, ACTIVATION), builder);
    }

    private static Entry<Builder> random(
            String name, String summary, List<Key<?>> keys, Function<Settings, RandomGraph> graph) {
        List<Key<?>> all =
                Stream.concat(keys.stream(), Stream.of(WEIGHTS, ACTIVATION)).toList();
        Builder builder = (s, given) -> weighted(s, given, graph.apply(s).draw(given.n, given.randomness));
        return new Entry<>(name, "random graph", summary, "", all, builder);
    }

    private static Mixing weighted(Settings s, Given given, Graph graph) {
        return weighted(s, given, new EdgeList(graph, null));
    }

    private static Mixing weighted(Settings s, Given given, EdgeList edges) {
        MixingMatrix whole = s.get(WEIGHTS).matrix.apply(edges);
        Double activation = s.get(ACTIVATION);
        return activation == null || activation == 1 ? whole : new FailingEdges(whole, activation, given.randomness);
    }

    private static Graph torus(Settings s, int n) {
        long rows = s.get(ROWS);
        long columns = s.get(COLUMNS);
        if (rows * columns != n) {
            throw s.place(ROWS).refuse("= " + rows + " times columns = " + columns + " must be workers = " + n);
        }
        return Graph.torus((int) rows, (int) columns);
    }

    private static Graph davis(int n) {
        if (n != 32) {
            throw new IllegalArgumentException("the graph has 32 nodes, there are " + n + " workers");
        }
        return Graph.davis();
    }

    private static EdgeList edges(Settings s, Given given) {
        Path file = given.directory.resolve(s.get(EDGES));
        try {
            return EdgeList.parse(Files.readAllLines(file), given.n);
        } catch (IOException e) {
            throw s.place(EDGES).refuse("= " + file + " cannot be read; it must be a text file of edges");
        } catch (IllegalArgumentException e) {
            throw s.place(EDGES).refuse("= " + file + ": " + e.getMessage());
        }
    }

    /** Refuses an experiment whose graph cannot be made for its workers. */
    public static void check(Experiment experiment) {
        if (experiment.gossips()) {
            int n = experiment.workers();
            mixing(
                    experiment.topology(),
                    new Given(n, experiment.directory(), new SeededRandomness(experiment.seed(), n)));
        }
    }

    public static Mixing mixing(Part<Builder> topology, Given given) {
        try {
            return topology.entry().builder().make(topology.settings(), given);
        } catch (IllegalArgumentException e) {
            throw topology.settings().place().refuse("= " + topology.name() + " cannot be: " + e.getMessage());
        }
    }
}
