package laconic.objective;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import laconic.math.ModelLayer;
import laconic.math.ModelSpan;
import laconic.math.Span;
import laconic.math.StartVector;
import laconic.math.Vectors;

/**
 * The distributed optimisation problem: the workers' loss functions f_i and a starting point. It is to minimise f(x) = (1/n) Σ w_i f_i(x);
 * as a rule w_i = 1.
 *
 * <p>Means are sums in worker order, divided by n. An instance serves one thread at a time; {@link #copy()} gives
 * another thread its own over the same data.
 */
public final class Problem {
    private final String type;
    private final List<Objective> locals;
    /** The nodes' weights; null if they are equal. */
    private final double[] weights;

    private final List<Objective> terms;
    private final StartVector[] starts;
    private final Accuracy accuracy;
    private final Data data;
    private final Constants constants;
    private final long size;

    private Problem(
            String type, List<Objective> locals, double[] weights, StartVector[] starts, Accuracy accuracy, Data data) {
        this.type = type;
        this.locals = List.copyOf(locals);
        this.weights = weights;
        terms = weights == null
                ? this.locals
                : IntStream.range(0, locals.size())
                        .mapToObj(i -> Weighed.of(weights[i], locals.get(i)))
                        .toList();
        this.starts = starts;
        this.accuracy = accuracy;
        this.data = data;
        this.constants = new Constants(terms);
        size = sizeOf(locals.getFirst());
        for (int i = 0; i < locals.size(); i++) {
            if (sizeOf(locals.get(i)) != size || origin(i).size() != size) {
                throw new IllegalArgumentException("worker " + i + " has f of " + sizeOf(locals.get(i)) + " and x^0 of "
                        + origin(i).size() + " coordinates, worker 0 has f of " + size);
            }
        }
    }

    private static long sizeOf(Objective local) {
        return local instanceof RemoteObjective remote ? ModelLayer.size(remote.modelLayers()) : local.dimension();
    }

    /**
     * A problem whose nodes all start at the same point.
     *
     * @param type its name in experiment files and reports
     * @param locals f_i in worker order, at least one, all of one dimension
     * @param start x^0, copied
     */
    public static Problem of(String type, List<? extends Objective> locals, double[] start) {
        return from(type, locals, new StartVector(start));
    }

    /** Like {@link #of}, with a start that need not be an array. */
    public static Problem from(String type, List<? extends Objective> locals, StartVector start) {
        return new Problem(type, List.copyOf(locals), null, new StartVector[] {start}, null, Data.NONE);
    }

    /** The shape and start of the coordinates {@code from} … {@code to} − 1, as a problem without data or constants. */
    public Problem part(long from, long to) {
        List<ModelLayer> layers = new ArrayList<>();
        ModelSpan part = new ModelSpan(from, to);
        for (ModelLayer layer : ModelLayer.reaching(modelLayers(), part)) {
            Span span = layer.span().within(part);
            if (!span.isEmpty()) {
                layers.add(new ModelLayer(layer.name(), span.from(), 1, span.length()));
            }
        }
        return from(type, Collections.nCopies(n(), new RemoteObjective(layers)), starts[0].part(from, to));
    }

    /** This problem with a starting point of its own for each of the n nodes (gossip); the server's is their mean. */
    public Problem withStarts(double[][] perNode) {
        if (perNode.length != n()) {
            throw new IllegalArgumentException(perNode.length + " starting points for " + n() + " nodes");
        }
        StartVector[] copied = Arrays.stream(perNode).map(StartVector::new).toArray(StartVector[]::new);
        return new Problem(type, locals, weights, copied, accuracy, data);
    }

    /**
     * This problem where nodes count by their rows: f is the mean over all of them, and f_i has the weight n n_i / N.
     *
     * @param rows of each node, at least one
     */
    public Problem weighedBy(int[] rows) {
        double mean = (double) Arrays.stream(rows).asLongStream().sum() / rows.length;
        double[] byRows = Arrays.stream(rows).mapToDouble(own -> own / mean).toArray();
        return new Problem(type, locals, byRows, starts, accuracy, data);
    }

    /** The weight of node i in f; 1 on average. */
    public double weight(int i) {
        return weights == null ? 1 : weights[i];
    }

    /** This problem with test data to measure accuracy on. */
    public Problem withAccuracy(Accuracy test) {
        return new Problem(type, locals, weights, starts, test, data);
    }

    /** Metadata of the data set, see {@link #ofData}. */
    private record Data(List<String> classes, List<String> features, List<String> cautions) {

        static final Data NONE = new Data(List.of(), List.of(), List.of());
    }

    /** This problem with its data set's metadata, without feature names. */
    public Problem ofData(List<String> labels, List<String> notes) {
        return ofData(labels, List.of(), notes);
    }

    /**
     * This problem with its data set's metadata.
     *
     * @param labels of the classes, in their order
     * @param features their names, in the order of the model's inputs; empty where they have none
     * @param notes warnings about the data, one sentence each: what makes training slow, or its result meaningless
     */
    public Problem ofData(List<String> labels, List<String> features, List<String> notes) {
        Data described = new Data(List.copyOf(labels), List.copyOf(features), List.copyOf(notes));
        return new Problem(type, locals, weights, starts, accuracy, described);
    }

    /** The same problem for another thread: it shares the data and no buffer. */
    public Problem copy() {
        return new Problem(type, locals.stream().map(Objective::fresh).toList(), weights, starts, accuracy, data);
    }

    /** The problem's name in experiment files and reports: logistic, quadratic, … */
    public String type() {
        return type;
    }

    /** The number of workers n. */
    public int n() {
        return locals.size();
    }

    /** The number of coordinates d. A script's model may have more than 2³¹. */
    public long size() {
        return size;
    }

    /** The {@link #size} of a model that fits an array. */
    public int dimension() {
        return Math.toIntExact(size);
    }

    /** The {@link #layers} of a model of any size. */
    public List<ModelLayer> modelLayers() {
        return locals.getFirst() instanceof RemoteObjective remote
                ? remote.modelLayers()
                : layers().stream().map(Layer::inModel).toList();
    }

    /** The parts of x in their order, without gaps: the layers of a network, else one vector. */
    public List<Layer> layers() {
        return locals.get(0).layers();
    }

    /** f_i, for i in [0, n). */
    public Objective local(int i) {
        return locals.get(i);
    }

    /** A copy of the server's x^0: the common starting point, or the mean of the nodes' own. */
    public double[] start() {
        double[] mean = new double[dimension()];
        if (starts.length == 1 && starts[0].isZero()) {
            return mean;
        }
        for (StartVector start : starts) {
            Vectors.add(start.vector(), mean);
        }
        Vectors.divide(mean, starts.length);
        return mean;
    }

    /** A copy of the starting point of node i. */
    public double[] start(int i) {
        return origin(i).vector();
    }

    /** The starting points of all nodes, one array where it is one point; not to be written to. */
    public double[][] starts() {
        double[][] all = new double[n()][];
        if (starts.length == 1) {
            Arrays.fill(all, start(0));
        } else {
            Arrays.setAll(all, this::start);
        }
        return all;
    }

    private StartVector origin(int i) {
        return starts[starts.length == 1 ? 0 : i];
    }

    /** f(x). */
    public double value(double[] x) {
        double sum = 0;
        for (Objective f : terms) {
            sum += f.value(x);
        }
        return sum / n();
    }

    /** ∇f(x), which overwrites {@code into}. */
    public void gradient(double[] x, double[] into) {
        Arrays.fill(into, 0);
        double[] local = new double[dimension()];
        for (Objective f : terms) {
            f.gradient(x, local);
            Vectors.add(local, into);
        }
        Vectors.divide(into, n());
    }

    /** f(x), and ∇f(x) in {@code into}: the same bits as the two single calls. */
    public double valueAndGradient(double[] x, double[] into) {
        Arrays.fill(into, 0);
        double[] local = new double[dimension()];
        double sum = 0;
        for (Objective f : terms) {
            sum += f.valueAndGradient(x, local);
            Vectors.add(local, into);
        }
        Vectors.divide(into, n());
        return sum / n();
    }

    /** The Hessian ∇²f(x), where every f_i has one. */
    Optional<Curvature> hessian(double[] x) {
        if (!terms.stream().allMatch(TwiceDifferentiable.class::isInstance)) {
            return Optional.empty();
        }
        return Optional.of(Curvature.mean(
                terms.stream().map(f -> ((TwiceDifferentiable) f).hessian(x)).toList()));
    }

    /** The constants L, L_i, μ and others, computed at the first call. */
    public Constants constants() {
        return constants;
    }

    /** The accuracy on test data, where there are any. */
    public Optional<Accuracy> accuracy() {
        return Optional.ofNullable(accuracy);
    }

    /** The data's labels of the classes, in their order: those of −1 and +1, or of 0 … k − 1; empty without classes. */
    public List<String> classes() {
        return data.classes;
    }

    /** The names of the data's features, in the order of the model's inputs; empty where they have none. */
    public List<String> features() {
        return data.features;
    }

    /** Warnings about the data, one sentence each: what makes training slow, or its result meaningless. */
    public List<String> cautions() {
        return data.cautions;
    }
}
