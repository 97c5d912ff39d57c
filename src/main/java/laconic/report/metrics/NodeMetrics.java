package laconic.report.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The Prometheus meters of one process: identity, traffic, hosted nodes, their work and wait times, and JVM statistics. Thread-safe. */
public final class NodeMetrics implements AutoCloseable {

    private static final double NANOS = 1e9;

    /**
     * What the operator sets.
     *
     * @param nodesMax nodes of a run that get meters of their own, ≥ 0: what bounds the number of series
     * @param linkBitsPerSecond the link for which {@link Metric#PAYOFF} is computed
     */
    public record Limits(int nodesMax, double linkBitsPerSecond) {

        /** 64 nodes, 1 Gbit/s. */
        public static final Limits DEFAULT = new Limits(64, 1e9);
    }

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final JvmGcMetrics collector = new JvmGcMetrics();
    private final Limits limits;
    private final Counter sent = Metric.WIRE_SENT.counter(registry);
    private final Counter received = Metric.WIRE_RECEIVED.counter(registry);
    private final Map<Traffic.Transport, Counter> sentBy =
            Metric.TRANSPORT_SENT.counters(registry, Traffic.Transport.values());
    private final Map<Traffic.Direction, Map<Traffic.Phase, Counter>> frames = new EnumMap<>(Traffic.Direction.class);
    private final Map<Traffic.Loss, Counter> dropped = Metric.FRAMES_DROPPED.counters(registry, Traffic.Loss.values());
    private final Map<Traffic.Bound, Counter> reached =
            Metric.BOUNDS_REACHED.counters(registry, Traffic.Bound.values());
    private final Timer gradient = Metric.STEP.timer(registry, "gradient");
    private final Timer compress = Metric.STEP.timer(registry, "compress");
    private final Timer encode = Metric.STEP.timer(registry, "encode");
    private final Timer waiting = Metric.STEP.timer(registry, "wait");
    private final LongAdder savedBits = new LongAdder();
    private final LongAdder compressNanos = new LongAdder();
    private volatile long vectorBits;
    private volatile int hosted;
    private volatile IntSupplier mailboxDepth = () -> 0;
    private volatile IntSupplier membersReachable = () -> 0;
    private volatile IntSupplier membersUnreachable = () -> 0;
    private volatile LongSupplier refused = () -> 0;
    private volatile Supplier<Instant> certificate = () -> null;
    private volatile Checkpoint checkpoint;

    private record Checkpoint(long nanos, double bytes) {}

    /**
     * @param role server, worker or peer
     * @param version of this program
     */
    public NodeMetrics(String role, String version, Limits limits) {
        this.limits = limits;
        Metric.BUILD.gauge(registry, () -> 1, version, System.getProperty("java.version"), role);
        for (Traffic.Direction direction : Traffic.Direction.values()) {
            frames.put(direction, new EnumMap<>(Traffic.Phase.class));
            for (Traffic.Phase phase : Traffic.Phase.values()) {
                frames.get(direction).put(phase, Metric.FRAMES_SENT.counter(registry, direction.name(), phase.name()));
            }
        }
        Metric.CONNECTIONS_REFUSED.counter(registry, this, it -> it.refused.getAsLong());
        Metric.CERTIFICATE_LEFT.gauge(registry, this::certificateLeft);
        Metric.PAYOFF.gauge(registry, this::payoff);
        Metric.NODES_HOSTED.gauge(registry, () -> hosted);
        Metric.MAILBOX_DEPTH.gauge(registry, () -> mailboxDepth.getAsInt());
        Metric.MEMBERS.gauge(registry, () -> membersReachable.getAsInt(), "reachable");
        Metric.MEMBERS.gauge(registry, () -> membersUnreachable.getAsInt(), "unreachable");
        Metric.CHECKPOINT_AGE.gauge(registry, this::checkpointAge);
        Metric.CHECKPOINT_SIZE.gauge(registry, () -> checkpoint == null ? Double.NaN : checkpoint.bytes);
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
        collector.bindTo(registry);
    }

    private double payoff() {
        double saved = savedBits.sum() / limits.linkBitsPerSecond;
        return saved / (compressNanos.sum() / NANOS);
    }

    private double checkpointAge() {
        Checkpoint newest = checkpoint;
        return newest == null ? Double.NaN : (System.nanoTime() - newest.nanos) / NANOS;
    }

    private double certificateLeft() {
        Instant end = certificate.get();
        return end == null ? Double.NaN : Duration.between(Instant.now(), end).toSeconds();
    }

    /**
     * Sets the sources of the TLS meters.
     *
     * @param refused the number of connections refused because of their certificates
     * @param until when the certificate expires; null for none
     */
    public void tls(LongSupplier refused, Supplier<Instant> until) {
        this.refused = refused;
        certificate = until;
    }

    /** The meters of this process's runs, which must receive every report of every run. */
    public RunMetrics runs() {
        return new RunMetrics(registry, System::nanoTime, limits.nodesMax);
    }

    /** A message of that many bytes went to another process. */
    public void sent(Traffic.Transport transport, int bytes) {
        sent.increment(bytes);
        sentBy.get(transport).increment(bytes);
    }

    /** A message of that many bytes came from another process. */
    public void received(int bytes) {
        received.increment(bytes);
    }

    /**
     * A frame was handed to the network.
     *
     * @param payloadBits of what it carries, headers excluded
     */
    public void frame(Traffic.Direction direction, Traffic.Phase phase, int bytes, long payloadBits) {
        frames.get(direction).get(phase).increment(bytes);
        if (phase == Traffic.Phase.DATA && direction != Traffic.Direction.DOWN && vectorBits > 0) {
            savedBits.add(vectorBits - payloadBits);
        }
    }

    /** A message was lost here. */
    public void dropped(Traffic.Loss cause) {
        dropped.get(cause).increment();
    }

    /** A request was refused because there were too many. */
    public void reached(Traffic.Bound bound) {
        reached.get(bound).increment();
    }

    /** Records a node's step. Times are nanoseconds, as in {@link Metric#STEP}; {@code waited} &lt; 0 if the node did not wait. */
    public void stepped(long gradientNanos, long compressedNanos, long encodedNanos, long waited) {
        gradient.record(gradientNanos, TimeUnit.NANOSECONDS);
        compress.record(compressedNanos, TimeUnit.NANOSECONDS);
        encode.record(encodedNanos, TimeUnit.NANOSECONDS);
        if (waited >= 0) {
            waiting.record(waited, TimeUnit.NANOSECONDS);
        }
        compressNanos.add(compressedNanos + encodedNanos);
    }

    /**
     * This many workers or peers are here now.
     *
     * @param bits of one uncompressed vector of their run
     */
    public void hosting(int nodes, long bits) {
        hosted = nodes;
        vectorBits = bits;
    }

    /** Sets the source of the fullest mailbox's depth. */
    public void mailboxDepth(IntSupplier depth) {
        mailboxDepth = depth;
    }

    /** Sets the sources of the numbers of reachable and unreachable cluster members. */
    public void members(IntSupplier reachable, IntSupplier unreachable) {
        membersReachable = reachable;
        membersUnreachable = unreachable;
    }

    /** A checkpoint of that many bytes is durable now. */
    public void checkpointed(long bytes) {
        checkpoint = new Checkpoint(System.nanoTime(), bytes);
    }

    /** In a run whose workers store the model: a worker's checkpoint is durable now. */
    public void checkpointedByWorker() {
        checkpoint = new Checkpoint(System.nanoTime(), Double.NaN);
    }

    /** The run whose checkpoints were reported has ended. */
    public void checkpointsEnd() {
        checkpoint = null;
    }

    public int nodesHosted() {
        return hosted;
    }

    /** All meters in Prometheus' text format. A gauge without a value has no sample: NaN would spoil each sum and mean of a query. */
    public String scrape() {
        return scrape(registry);
    }

    static String scrape(PrometheusMeterRegistry registry) {
        return registry.scrape().replaceAll("(?m)^[^#\\n]* NaN\\n", "");
    }

    @Override
    public void close() {
        collector.close();
        registry.close();
    }
}
