package laconic.report.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * The catalogue of Laconic's Prometheus metrics: names, units, tags and meaning. {@code docs/reference/metrics.md} is made of this.
 *
 * <p>A name is in Micrometer's form. Prometheus sees underscores for dots, then the unit, then {@code _total} for counters. Counters count
 * over all runs of a process and never fall; gauges show the newest value of the newest run, and have no sample where there is none.
 */
public enum Metric {
    // Of every member of the cluster.
    BUILD("build.info", "", "Version of the program; always 1", "version", "java", "role"),
    LEADER("leader", "", "With an invitation: 1 on the machine that leads, and 0 on the others"),
    LEADER_TERM(
            "leader.term", "", "With an invitation: the newest term that this machine knows; each election raises it"),
    STANDBYS("standbys", "", "On the leader: the machines that could take over if it were lost now"),
    KEEPER_RUN(
            "keeper.run",
            "",
            "On a keeper: 1 for the state of its run, and 0 for the others",
            "state = unfinished, failed, stopped, finished"),
    KEEPER_BACKUP_AGE(
            "keeper.backup.age", "seconds", "On a keeper: the time since its unfinished run has sent a checkpoint"),
    MEMBERS("members", "", "Members of the cluster, as seen by this one", "state = reachable, unreachable"),
    NODES_HOSTED("nodes.hosted", "", "Workers or peers in this process"),
    MAILBOX_DEPTH("mailbox.depth", "", "Unprocessed messages in the fullest mailbox of this process"),
    WIRE_SENT("wire.sent", "bytes", "Messages between nodes sent to other processes, without Akka's envelope"),
    TRANSPORT_SENT("transport.sent", "bytes", "Sent messages between nodes, by transport", "transport = akka, direct"),
    WIRE_RECEIVED("wire.received", "bytes", "Messages between nodes received from other processes"),
    FRAMES_SENT(
            "frames.sent",
            "bytes",
            "Frames for other processes, headers included. resync: repeated messages and whole states; "
                    + "control: joins, grants, models for evaluation, reports",
            "direction = up, down, gossip",
            "phase = data, resync, control"),
    FRAMES_DROPPED(
            "frames.dropped",
            "",
            "Lost messages. queue: the queue for a slow receiver is full; oversized: above the frame limit; "
                    + "undecodable: invalid bytes; transport: dropped by Akka, or no progress for five seconds; "
                    + "injected: by the experiment's faults",
            "cause = queue, oversized, undecodable, transport, injected"),
    CONNECTIONS_REFUSED(
            "connections.refused", "", "Connections with an untrusted certificate or a wrong key; the log says why"),
    CERTIFICATE_LEFT("certificate.left", "seconds", "Time until this member's certificate expires; absent without TLS"),
    BOUNDS_REACHED(
            "bounds.reached",
            "",
            "Requests rejected because of a limit. submissions: experiments per second; sessions: concurrent "
                    + "runs; joins: joining nodes per second, which retry",
            "bound = submissions, sessions, joins"),
    STEP(
            "step",
            "seconds",
            "Time of a node in a round. gradient: computing it; encode: writing payloads into frames; "
                    + "compress: the rest of the step, with decoding, method and compression; wait: between two steps",
            "phase = gradient, compress, encode, wait"),
    PAYOFF(
            "payoff.ratio",
            "",
            "Transfer time saved by compression on a link of metrics.link, divided by the time for compress "
                    + "and encode. Above 1 compression pays; absent before the first step"),
    CHECKPOINT_AGE(
            "checkpoint.age",
            "seconds",
            "Time since the newest checkpoint. For a script with slices or gossip that is any worker's, and before the first one the run's start; absent without one or without a run"),
    CHECKPOINT_SIZE("checkpoint.size", "bytes", "Size of the newest checkpoint; absent without one"),

    // Of the server, about its runs.
    RUN_ACTIVE("run.active", "", "1 during a run, else 0"),
    RUNS("runs", "", "Ended runs", "outcome = stopped, diverged, failed, cancelled"),
    ROUNDS("rounds", "", "Closed rounds or ticks"),
    ROUND("round", "seconds", "Time between closed rounds"),
    LOSS("loss", "", "Loss of the method's model at the newest evaluation"),
    GAP("gap", "", "Loss minus optimum; absent if the optimum is unknown"),
    GRADIENT_NORM("gradient.norm.squared", "", "‖∇f‖² at the newest evaluation"),
    ACCURACY("accuracy", "", "Share of correct answers on the test set, in [0, 1]; absent without a test set"),
    CONSENSUS_DISTANCE("consensus.distance", "", "(1/n) Σ ‖x_i − x̄‖² of gossip methods; absent for others"),
    SPECTRAL_GAP(
            "spectral.gap",
            "",
            "1 − |λ₂| of the mixing matrix, or of its mean over a period; absent with a server or above 512 peers"),
    PAYLOAD(
            "payload",
            "bytes",
            "Encoded payloads without message headers, once per receiver. With slices a lower bound between evaluations",
            "direction = up, down, gossip"),
    RESYNC_PAYLOAD("resync.payload", "bytes", "Part of the payloads that was repair"),
    THEORY_PAYLOAD("theory.payload", "bytes", "The same payloads as the method's paper counts them"),
    RUN_WIRE("run.wire", "bytes", "All bytes sent over the network for the run"),
    COMPRESSION_RATIO(
            "compression.ratio",
            "",
            "Bits of the same rounds with uncompressed vectors, divided by the run's payload bits"),
    PARTICIPANTS("participants", "", "Workers sampled in the newest round"),
    RESPONDERS("responders", "", "Workers whose uplink counted in the newest round"),
    WORKERS_LOST(
            "workers.lost",
            "",
            "Workers or peers of the active run whose machines are lost or have left, and are not back"),
    RESPONSE_RATE(
            "response.rate", "", "Responders / participants, averaged over about 50 rounds; absent without a run"),
    STALENESS("staleness.max", "", "Largest age of a counted uplink, in rounds"),
    RESYNCS(
            "resyncs",
            "",
            "Repairs. restarted: a process returned; gap: increments were missing; digest_mismatch: copies "
                    + "of one version differed; undecodable: invalid bytes; repeated: sent again",
            "cause = restarted, gap, digest_mismatch, undecodable, repeated"),
    INCIDENTS("incidents", "", "Incidents, such as lost or returned nodes", "kind = as in incidents.csv"),
    EPOCH("epoch", "", "Membership epoch of the run's live members; starts at 0"),
    INCARNATION("incarnation.max", "", "Largest number of restarts of one worker"),
    NODE_RESPONSES(
            "node.responses", "", "Rounds in which the node's uplink counted, or ticks of the peer", Metric.NODE),
    NODE_BEHIND("node.behind", "", "Rounds since the node's uplink last counted", Metric.NODE),
    NODE_TIME(
            "node.time.share",
            "",
            "Shares of a training loop's last seconds; absent for other runs",
            Metric.NODE,
            "state = train, link_wait, peer_wait"),
    NODE_STEP("node.step", "seconds", "Time of a training loop's step, without its waits", Metric.NODE),
    NODE_SHARE(
            "node.step.share",
            "",
            "A training loop's share of all workers' recent steps; absent without pace=\"own\"",
            Metric.NODE),
    NODE_LINK(
            "node.link.busy.share",
            "",
            "Share of the time in which a training loop's messages are under way; absent in gossip",
            Metric.NODE),
    NODE_STEPS("node.steps", "", "Optimizer steps that a training loop has reported", Metric.NODE),
    NODE_ACCIDENTS(
            "node.accidents",
            "",
            "Updates of a training loop that were kept from the model, because they were not finite or far too large",
            Metric.NODE,
            "outcome = repaired, set_aside"),
    NODE_INFO("node.info", "", "1, with the name that the run's messages give a worker", Metric.NODE, "name"),
    NODE_TRAFFIC(
            "node.traffic",
            "bytes",
            "Payloads between a training loop's worker and the other nodes, with retries",
            Metric.NODE,
            "direction = sent, received"),
    NODE_MEMORY(
            "node.memory",
            "bytes",
            "Resident memory of the JVM and the scripts on a training loop's machine; Linux only",
            Metric.NODE),
    NODE_GPU_USED(
            "node.gpu.used",
            "bytes",
            "Memory that all processes use on a training loop's GPU. gpu: counts the worker's GPUs from 0; device: the GPU's name",
            Metric.NODE,
            "gpu",
            "device"),
    NODE_GPU_SIZE("node.gpu.size", "bytes", "All memory of that GPU", Metric.NODE, "gpu", "device"),
    SCRIPT_TURN("script.turn.steps", "", "Steps in which a worker sends every parameter once"),
    SCRIPT_BITS("script.bit.width", "", "Bits for each sent parameter; absent without the automatic settings"),
    SCRIPT_DISTANCE(
            "script.peer.distance.share",
            "",
            "In gossip, the peers' distance from their mean, as a share of the distance that the mean has moved"),
    SCRIPT_DONE(
            "script.done.share",
            "",
            "Share of the training that is done; absent if the script does not say its length"),
    SCRIPT_STEP(
            "script.step",
            "",
            "Optimizer steps of the training loop that is furthest behind; with pace=\"own\", of the run"),
    SCRIPT_EPOCH("script.epoch", "", "Epochs that this loop has done"),
    SCRIPT_LOSS("script.loss", "", "Mean training loss that the loops have logged last"),
    SCRIPT_LOSS_ALARM("script.loss.alarm", "", "1 while that loss is far higher than at first, else 0"),
    SCRIPT_LEFT("script.left", "seconds", "Time until the loops end; absent if the script does not say its length"),
    SCRIPT_SAMPLES("script.samples.per.second", "", "Samples that all loops together train on"),
    SCRIPT_TOKENS("script.tokens.per.second", "", "Tokens that all loops together train on");

    private static final String NODE = "node = 0 … metrics.nodes-max − 1";

    final String id;
    /** bytes, seconds, or empty for a plain number. */
    final String unit;

    private final String meaning;
    private final List<String> tags;

    Metric(String name, String unit, String meaning, String... tags) {

        id = "laconic." + name;
        this.unit = unit;
        this.meaning = meaning;
        this.tags = List.of(tags);
    }

    /** One sentence. */
    public String meaning() {
        return meaning;
    }

    /** Each tag's name, with its values where they are a closed list: {@code phase = data, resync, control}. */
    public List<String> tags() {
        return tags;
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

    /** Registers a gauge whose series come and go. */
    MultiGauge rows(MeterRegistry registry) {
        return MultiGauge.builder(id)
                .description(meaning)
                .baseUnit(unit.isEmpty() ? null : unit)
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

    /** Registers one counter for each constant, whose name is the only tag. */
    <E extends Enum<E>> Map<E, Counter> counters(MeterRegistry registry, E[] constants) {
        return Arrays.stream(constants).collect(Collectors.toMap(each -> each, each -> counter(registry, each.name())));
    }

    Timer timer(MeterRegistry registry, String... tagValues) {
        return Timer.builder(id).description(meaning).tags(tags(tagValues)).register(registry);
    }
}
