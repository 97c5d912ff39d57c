package laconic.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * The catalogue of Laconic's Prometheus metrics: names, units, tags and meaning. {@code docs/metrics.md} is made of this.
 *
 * <p>A name is in Micrometer's form. Prometheus sees underscores for dots, then the unit, then {@code _total} for counters. Counters count
 * over all runs of a process and never fall; gauges show the newest value of the newest run, and NaN where there is none.
 */
public enum Metric {
    BUILD(Where.MEMBER, Kind.GAUGE, "build.info", "", "Version of the program; always 1", "version", "java", "role"),
    MEMBERS(
            Where.MEMBER,
            Kind.GAUGE,
            "members",
            "",
            "Members of the cluster, as seen by this one",
            "state = reachable, unreachable"),
    NODES_HOSTED(Where.MEMBER, Kind.GAUGE, "nodes.hosted", "", "Workers or peers in this process"),
    MAILBOX_DEPTH(
            Where.MEMBER,
            Kind.GAUGE,
            "mailbox.depth",
            "",
            "Unprocessed messages in the fullest mailbox of this process"),
    WIRE_SENT(
            Where.MEMBER,
            Kind.COUNTER,
            "wire.sent",
            "bytes",
            "Messages between nodes sent to other processes, without Akka's envelope"),
    TRANSPORT_SENT(
            Where.MEMBER,
            Kind.COUNTER,
            "transport.sent",
            "bytes",
            "Sent messages between nodes, by transport",
            "transport = akka, direct"),
    WIRE_RECEIVED(
            Where.MEMBER,
            Kind.COUNTER,
            "wire.received",
            "bytes",
            "Messages between nodes received from other processes"),
    FRAMES_SENT(
            Where.MEMBER,
            Kind.COUNTER,
            "frames.sent",
            "bytes",
            "Frames for other processes, headers included. resync: repeated messages and whole states; "
                    + "control: joins, grants, models for evaluation, reports",
            "direction = up, down, gossip",
            "phase = data, resync, control"),
    FRAMES_DROPPED(
            Where.MEMBER,
            Kind.COUNTER,
            "frames.dropped",
            "",
            "Lost messages. queue: the queue for a slow receiver is full; oversized: above the frame limit; "
                    + "undecodable: invalid bytes; transport: dropped by Akka, or no progress for five seconds; "
                    + "injected: by the experiment's faults",
            "cause = queue, oversized, undecodable, transport, injected"),
    CONNECTIONS_REFUSED(
            Where.MEMBER,
            Kind.COUNTER,
            "connections.refused",
            "",
            "Connections with an untrusted certificate or a wrong key; the log says why"),
    CERTIFICATE_LEFT(
            Where.MEMBER,
            Kind.GAUGE,
            "certificate.left",
            "seconds",
            "Time until this member's certificate expires; NaN without TLS"),
    BOUNDS_REACHED(
            Where.MEMBER,
            Kind.COUNTER,
            "bounds.reached",
            "",
            "Requests rejected because of a limit. submissions: experiments per second; sessions: concurrent "
                    + "runs; joins: joining nodes per second, which retry",
            "bound = submissions, sessions, joins"),
    STEP(
            Where.MEMBER,
            Kind.TIMER,
            "step",
            "seconds",
            "Time of a node in a round. gradient: computing it; encode: writing payloads into frames; "
                    + "compress: the rest of the step, with decoding, method and compression; wait: between two steps",
            "phase = gradient, compress, encode, wait"),
    PAYOFF(
            Where.MEMBER,
            Kind.GAUGE,
            "payoff.ratio",
            "",
            "Transfer time saved by compression on a link of metrics.link, divided by the time for compress "
                    + "and encode. Above 1 compression pays; NaN before the first step"),
    CHECKPOINT_AGE(
            Where.MEMBER,
            Kind.GAUGE,
            "checkpoint.age",
            "seconds",
            "Time since the newest checkpoint; NaN without one or without a run"),
    CHECKPOINT_SIZE(
            Where.MEMBER, Kind.GAUGE, "checkpoint.size", "bytes", "Size of the newest checkpoint; NaN without one"),

    RUN_ACTIVE(Where.SERVER, Kind.GAUGE, "run.active", "", "1 during a run, else 0"),
    RUNS(Where.SERVER, Kind.COUNTER, "runs", "", "Ended runs", "outcome = stopped, diverged, failed, cancelled"),
    ROUNDS(Where.SERVER, Kind.COUNTER, "rounds", "", "Closed rounds or ticks"),
    ROUND(Where.SERVER, Kind.TIMER, "round", "seconds", "Time between closed rounds"),
    LOSS(Where.SERVER, Kind.GAUGE, "loss", "", "Loss of the method's model at the newest evaluation"),
    GAP(Where.SERVER, Kind.GAUGE, "gap", "", "Loss minus optimum; NaN if the optimum is unknown"),
    GRADIENT_NORM(Where.SERVER, Kind.GAUGE, "gradient.norm.squared", "", "‖∇f‖² at the newest evaluation"),
    ACCURACY(
            Where.SERVER,
            Kind.GAUGE,
            "accuracy",
            "",
            "Share of correct answers on the test set, in [0, 1]; NaN without a test set"),
    CONSENSUS_DISTANCE(
            Where.SERVER,
            Kind.GAUGE,
            "consensus.distance",
            "",
            "(1/n) Σ ‖x_i − x̄‖² of gossip methods; NaN for others"),
    SPECTRAL_GAP(
            Where.SERVER,
            Kind.GAUGE,
            "spectral.gap",
            "",
            "1 − |λ₂| of the mixing matrix, or of its mean over a period; NaN with a server or above 512 " + "peers"),
    PAYLOAD(
            Where.SERVER,
            Kind.COUNTER,
            "payload",
            "bytes",
            "Encoded payloads without message headers, once per receiver",
            "direction = up, down, gossip"),
    RESYNC_PAYLOAD(Where.SERVER, Kind.COUNTER, "resync.payload", "bytes", "Part of the payloads that was repair"),
    THEORY_PAYLOAD(
            Where.SERVER,
            Kind.COUNTER,
            "theory.payload",
            "bytes",
            "The same payloads as the method's paper counts them"),
    RUN_WIRE(Where.SERVER, Kind.COUNTER, "run.wire", "bytes", "All bytes sent over the network for the run"),
    COMPRESSION_RATIO(
            Where.SERVER,
            Kind.GAUGE,
            "compression.ratio",
            "",
            "Bits of the same rounds with uncompressed vectors, divided by the run's payload bits"),
    PARTICIPANTS(Where.SERVER, Kind.GAUGE, "participants", "", "Workers sampled in the newest round"),
    RESPONDERS(Where.SERVER, Kind.GAUGE, "responders", "", "Workers whose uplink counted in the newest round"),
    RESPONSE_RATE(
            Where.SERVER,
            Kind.GAUGE,
            "response.rate",
            "",
            "Responders / participants, averaged over about 50 rounds; NaN without a run"),
    STALENESS(Where.SERVER, Kind.GAUGE, "staleness.max", "", "Largest age of a counted uplink, in rounds"),
    RESYNCS(
            Where.SERVER,
            Kind.COUNTER,
            "resyncs",
            "",
            "Repairs. restarted: a process returned; gap: increments were missing; digest_mismatch: copies "
                    + "of one version differed; undecodable: invalid bytes; repeated: sent again",
            "cause = restarted, gap, digest_mismatch, undecodable, repeated"),
    INCIDENTS(
            Where.SERVER,
            Kind.COUNTER,
            "incidents",
            "",
            "Incidents, such as lost or returned nodes",
            "kind = as in incidents.csv"),
    EPOCH(Where.SERVER, Kind.GAUGE, "epoch", "", "Membership epoch of the run's live members; starts at 0"),
    INCARNATION(Where.SERVER, Kind.GAUGE, "incarnation.max", "", "Largest number of restarts of one worker"),
    NODE_RESPONSES(
            Where.SERVER,
            Kind.COUNTER,
            "node.responses",
            "",
            "Rounds in which the node's uplink counted, or ticks of the peer",
            "node = 0 … metrics.nodes-max − 1"),
    NODE_BEHIND(
            Where.SERVER,
            Kind.GAUGE,
            "node.behind",
            "",
            "Rounds since the node's uplink last counted",
            "node = 0 … metrics.nodes-max − 1"),
    NODE_TIME(
            Where.SERVER,
            Kind.GAUGE,
            "node.time.share",
            "",
            "Shares of a training loop's last seconds; absent for other runs",
            "node = 0 … metrics.nodes-max − 1",
            "state = train, link_wait, peer_wait"),
    NODE_STEP(
            Where.SERVER,
            Kind.GAUGE,
            "node.step",
            "seconds",
            "Time of a training loop's step, without its waits",
            "node = 0 … metrics.nodes-max − 1"),
    NODE_LINK(
            Where.SERVER,
            Kind.GAUGE,
            "node.link.busy.share",
            "",
            "Share of the time in which a training loop's messages are under way; NaN in gossip",
            "node = 0 … metrics.nodes-max − 1"),
    SCRIPT_STEP(
            Where.SERVER,
            Kind.GAUGE,
            "script.step",
            "",
            "Optimizer steps of the training loop that is furthest behind"),
    SCRIPT_EPOCH(Where.SERVER, Kind.GAUGE, "script.epoch", "", "Epochs that this loop has done"),
    SCRIPT_LOSS(Where.SERVER, Kind.GAUGE, "script.loss", "", "Mean training loss that the loops have logged last"),
    SCRIPT_LEFT(
            Where.SERVER,
            Kind.GAUGE,
            "script.left",
            "seconds",
            "Time until the loops end; NaN if the script does not say its length"),
    SCRIPT_SAMPLES(
            Where.SERVER, Kind.GAUGE, "script.samples.per.second", "", "Samples that all loops together train on"),
    SCRIPT_TOKENS(Where.SERVER, Kind.GAUGE, "script.tokens.per.second", "", "Tokens that all loops together train on");

    /** Which processes export a meter. */
    public enum Where {
        /** Every member of the cluster. */
        MEMBER,
        /** The server, about its runs. */
        SERVER
    }

    /** What Prometheus calls its type. */
    public enum Kind {
        GAUGE,
        COUNTER,
        TIMER
    }

    private final Where where;
    private final Kind kind;
    private final String id;
    /** bytes, seconds, or empty for a plain number. */
    private final String unit;

    private final String meaning;
    private final List<String> tags;

    Metric(Where where, Kind kind, String name, String unit, String meaning, String... tags) {
        this.where = where;
        this.kind = kind;
        id = "laconic." + name;
        this.unit = unit;
        this.meaning = meaning;
        this.tags = List.of(tags);
    }

    /** Which processes export this meter. */
    public Where where() {
        return where;
    }

    public Kind kind() {
        return kind;
    }

    /** One sentence. */
    public String meaning() {
        return meaning;
    }

    /** Each tag's name, with its values where they are a closed list: {@code phase = data, resync, control}. */
    public List<String> tags() {
        return tags;
    }

    /** The name of its family in Prometheus; a timer's has {@code _count}, {@code _sum} and {@code _max} behind it. */
    public String prometheus() {
        String base = id.replace('.', '_') + (unit.isEmpty() ? "" : "_" + unit);
        return kind == Kind.COUNTER ? base + "_total" : base;
    }

    private Tags tags(String... values) {
        if (values.length != tags.size()) {
            throw new IllegalArgumentException(id + " has the tags " + tags + ", not " + Arrays.toString(values));
        }
        Tags made = Tags.empty();
        for (int k = 0; k < values.length; k++) {
            made = made.and(Tag.of(tags.get(k).split(" ")[0], values[k].toLowerCase(Locale.ROOT)));
        }
        return made;
    }

    /** Registers a gauge; the registry holds a strong reference to its source. */
    void gauge(MeterRegistry registry, Supplier<Number> value, String... tagValues) {
        Gauge.builder(id, value)
                .description(meaning)
                .baseUnit(unit.isEmpty() ? null : unit)
                .tags(tags(tagValues))
                .register(registry);
    }

    /** Registers a counter that reads a sum stored elsewhere. */
    <T> void counter(MeterRegistry registry, T of, ToDoubleFunction<T> sum, String... tagValues) {
        FunctionCounter.builder(id, of, sum)
                .description(meaning)
                .baseUnit(unit.isEmpty() ? null : unit)
                .tags(tags(tagValues))
                .register(registry);
    }

    Counter counter(MeterRegistry registry, String... tagValues) {
        return Counter.builder(id)
                .description(meaning)
                .baseUnit(unit.isEmpty() ? null : unit)
                .tags(tags(tagValues))
                .register(registry);
    }

    Timer timer(MeterRegistry registry, String... tagValues) {
        return Timer.builder(id).description(meaning).tags(tags(tagValues)).register(registry);
    }
}
