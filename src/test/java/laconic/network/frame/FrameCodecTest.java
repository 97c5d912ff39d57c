package laconic.network.frame;

import static laconic.Contents.contentsOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import laconic.actor.host.Programs;
import laconic.compress.coding.Chunks;
import laconic.compress.coding.DecodeException;
import laconic.math.Ranges;
import laconic.node.Column;
import laconic.node.Epoch;
import laconic.node.Evaluator;
import laconic.node.Message;
import laconic.node.Node;
import laconic.node.NodeFactory;
import laconic.node.Outbox;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.SliceMessage;
import laconic.node.event.RunEvent;
import laconic.node.server.Participations;
import laconic.objective.Problem;
import laconic.replica.CatchUp;
import laconic.replica.Increment;
import laconic.simulator.PlainLoop;
import org.junit.jupiter.api.Test;

/** Tests that every message and report round-trips through its binary frame. */
class FrameCodecTest {

    private static final long SESSION = 0x1234_5678_9abc_def0L;
    private static final int HUB = 20;

    private final FrameCodec codec = new FrameCodec(SESSION, HUB);

    private static Increment increment(long round, int length) {
        byte[] bytes = new byte[length];
        new Random(round).nextBytes(bytes);
        return new Increment(round, bytes);
    }

    private static List<Message> messages() {
        double[] state = {1.5, -0.0, Double.MIN_VALUE, Double.MAX_VALUE, 1e-3};
        CatchUp replay = new CatchUp.Replay(6, List.of(increment(6, 3), increment(7, 300)));
        CatchUp none = new CatchUp.Replay(8, List.of());
        CatchUp state8 = new CatchUp.Snapshot(8, state, null);
        CatchUp pair = new CatchUp.Snapshot(8, state, increment(7, 2));
        return List.of(
                new Message.Downlink(3, 1, 8, 2, 7, List.of(replay, none, state8, pair), -17),
                new Message.Downlink(1, 0, -1, 0, Message.Downlink.NONE, List.of(), Long.MIN_VALUE),
                new Message.Downlink(1, 0, 900, 3, Message.Downlink.NONE, List.of(none), 5),
                new Message.Uplink(2, 8, new long[] {9, 7}, List.of(increment(8, 40)), 12, 1L << 40),
                new Message.Uplink(0, -1, new long[] {}, List.of(), 0, 0),
                new Message.Join(-9),
                new Message.Welcome(Long.MAX_VALUE, 4, 2),
                new Message.Exchange(2, new CatchUp.Replay(41, List.of(increment(41, 5), increment(42, 0))), 40, 99),
                new Message.Exchange(0, new CatchUp.Replay(0, List.of()), -1, 0),
                new Message.Exchange(1, state8, 7, 3),
                new Message.Recall(3, true),
                new Message.RecallReply(3, 9, -5, state),
                new Message.RecallReply(0, 0, 0, new double[0]),
                new Message.Grant(Long.MAX_VALUE, Epoch.first(9), new BitSet()),
                new Message.Grant(
                        90, new Epoch(2, 80, 0.5, new long[] {0, -1, 7}, BitSet.valueOf(new long[] {4})), new BitSet()),
                new Message.PeerStatus(100, state, 1234567, 8, 1.25e9, -1, 3, 2),
                new Message.AsyncExchange(0, 1L << 40, new CatchUp.Replay(41, List.of(increment(41, 5))), -1),
                new Message.AsyncExchange(1, 0, state8, 3),
                new Message.Halt(3, 0),
                new Message.Halted(3, 41),
                new Message.Ask(7, true, new Message.Grant(12, Epoch.first(9), new BitSet())),
                new Message.Progress(
                        new Message.PeerStatus(100, state, 1, 8, 1.25e9, -1, 3, 2), 7, true, 9, new long[] {
                            4, 0, 1L << 33
                        }),
                new Message.EvaluationRequest(1L << 40, new float[] {1.5f, -0.0f, Float.MIN_VALUE}),
                new Message.EvaluationRequest(3, new float[0], new double[] {0.1, Double.MIN_VALUE}),
                new Message.EvaluationResult(
                        50, new Evaluator.Evaluation(0.5, Double.NaN, 0.75, new TreeMap<>(Map.of("test_loss", 0.6)))),
                new Message.Part(
                        50,
                        Ranges.of(state),
                        new Row().set(Column.UP_BITS, 10).set(Column.WIRE_BYTES, -1),
                        OptionalLong.empty()),
                new Message.Part(50, Ranges.NONE, new Row(), OptionalLong.of(-3)),
                new Message.Update(new Message.Downlink(
                        1, 2, 9, 0, 8, List.of(new CatchUp.Replay(8, List.of(increment(9, 12)))), -4)),
                new Message.Updated(2, -1),
                new Message.Fetch(-51, 3),
                new Message.FileChunk(50, 3, 120, Chunks.Chunk.of(new byte[] {1, 2, 3})),
                new Message.EvaluationFailure(50, "no such row"),
                new Message.Call(-7, 3, new byte[] {1, 2}, 1 << 20),
                new Message.Reply(-7, 3, 5, 2, new byte[] {1, 2, 3}),
                new Message.Reply(9, 0, Message.Reply.PENDING, 0, new byte[0]),
                new SliceMessage.Addressed(
                        3, 1, new Message.Uplink(2, 8, new long[] {9}, List.of(increment(8, 4)), 0, 0)),
                new SliceMessage.Assignment(
                        7,
                        -2,
                        BitSet.valueOf(new long[] {5}),
                        List.of(-1L, 1L << 32, -1L),
                        List.of(new SliceMessage.Host(2, 1)),
                        new BitSet()),
                new SliceMessage.Status(
                        7, List.of(new SliceMessage.Holding(40, true, -2), new SliceMessage.Holding(-2, false, 41))),
                new SliceMessage.Assignment(
                        8,
                        3,
                        BitSet.valueOf(new long[] {1}),
                        List.of(-1L),
                        List.of(new SliceMessage.Host(0, 1)),
                        BitSet.valueOf(new long[] {1})),
                new SliceMessage.Ahead(7, -1),
                new SliceMessage.Presence(7, true),
                new SliceMessage.Addressed(3, 1, new SliceMessage.RangesRequest(4, 1, 2, List.of(40L, 0L))),
                new SliceMessage.RangesRequest(1, 0, 0, List.of(0L)),
                new SliceMessage.RangesReply(
                        4,
                        new Message.Downlink(
                                0,
                                1,
                                41,
                                0,
                                -2,
                                List.of(new CatchUp.Snapshot(41, new double[] {0.5, -3}, null, true)),
                                17)),
                new SliceMessage.Residual(2, new float[] {0.1f, -2}),
                new SliceMessage.ResidualReply(3),
                new Message.Heartbeat(-1, 1L << 40),
                new Message.NodeFailure(Report.Outcome.FAILED, "peer 3: ‖x‖ is not finite"));
    }

    private static List<Report> reports() {
        Row row = new Row()
                .set(Column.ROUND, 7)
                .set(Column.TIME_S, 8e-9)
                .set(Column.LOSS, 0.5)
                .set(Column.GRAD_NORM_SQ, 1e-9)
                .set(Column.UP_BITS, 10)
                .set(Column.DOWN_BITS, 20)
                .set(Column.GOSSIP_BITS, 30)
                .set(Column.RESYNC_BITS, 40)
                .set(Column.THEORY_BITS, 5.5)
                .set(Column.PARTICIPANTS, 20)
                .set(Column.RESPONDERS, 19)
                .set(Column.RESYNCS, 3)
                .set(Column.STALENESS_MAX, 2);
        return List.of(
                new Report.RoundClosed(-1, 20, new int[] {0, 3}, 1L << 50, 2, 3),
                new Report.Evaluated(row),
                new Report.Script(2, 50, new RunEvent.Exit(7, "train.py ended with exit code 7")),
                new Report.Script(2, 50, new RunEvent.Warning("Damaged files in a warning make no lost state.")),
                new Report.Script(2, 50, new RunEvent.SliceLost(1, 2, 3, 4, -1)),
                new Report.Script(2, 50, new RunEvent.WentBack(3, 1L << 40, RunEvent.WentBack.After.FAILURE)),
                new Report.Incident(Report.Incident.Kind.PEER_LOST, 4, 12, "", 0, Report.Incident.Cause.END_OF_LOOP),
                new Report.Incident(Report.Incident.Kind.WORKER_LOST, 4, 12, "", 0, Report.Incident.Cause.REMOVAL),
                new Report.ModelFile(50, new byte[] {1, 2, 3}),
                new Report.Finished(
                        Report.Outcome.FAILED,
                        "why",
                        Ranges.NONE,
                        List.of(new Report.Absent(1, 2)),
                        OptionalLong.of(-7),
                        Report.Finished.Cause.AFTER_TRAINING),
                new Report.Incident(Report.Incident.Kind.GAP, 4, 12, "stream H is at version 9"),
                new Report.Incident(Report.Incident.Kind.JOINED, 4, 12, "", 1L << 40),
                new Report.Finished(
                        Report.Outcome.STOPPED,
                        "rounds",
                        new double[] {1, 2, Double.NaN},
                        List.of(new Report.Absent(3, 1L << 40))));
    }

    private List<byte[]> frames() {
        return Stream.concat(
                        messages().stream()
                                .map(message -> codec.encode(3, message).toBytes()),
                        reports().stream()
                                .map(report -> codec.encode(HUB, report).toBytes()))
                .toList();
    }

    @Test
    void everyMessageComesBack() throws Exception {
        for (Message message : messages()) {
            FrameCodec.Envelope envelope = codec.decode(codec.encode(3, message));
            assertThat(envelope).has(contentsOf(new FrameCodec.Envelope(3, message, null)));
        }
    }

    @Test
    void everyReportComesBack() throws Exception {
        for (Report report : reports()) {
            FrameCodec.Envelope envelope = codec.decode(codec.encode(HUB, report));
            assertThat(envelope).isEqualTo(new FrameCodec.Envelope(HUB, null, report));
        }
    }

    @Test
    void theSentencesOfAStoredLogGetTheirTypes() throws Exception {
        String trained = "all workers have left: its training loop is over";
        int lost = Report.Incident.Kind.WORKER_LOST.ordinal();

        assertThat(stored(11, out -> out.varint(0).text(trained).vector(new double[0])))
                .isEqualTo(new Report.Finished(Report.Outcome.STOPPED, trained, Report.Finished.Cause.TRAINED));
        assertThat(stored(10, out -> out.varint(lost).varint(1).zigzag(7).text("its training loop is over")))
                .isInstanceOfSatisfying(
                        Report.Incident.class,
                        it -> assertThat(it.isEndOfLoop()).isTrue());
        assertThat(stored(10, out -> out.varint(lost).varint(1).zigzag(7).text("its machine was removed")))
                .isInstanceOfSatisfying(
                        Report.Incident.class, it -> assertThat(it.isRemoval()).isTrue());
        assertThat(stored(25, out -> out.varint(2).varint(1).varint(7).varint(0).text("Damaged files in /a")))
                .isEqualTo(new Report.Script(1, 7, new RunEvent.LostState("Damaged files in /a")));
    }

    private Report stored(int kind, UnaryOperator<FrameWriter> fields) throws DecodeException {
        return codec.decode(fields.apply(new FrameWriter().u8(2 << 5 | kind).varint(0))
                        .sealed(SESSION))
                .report();
    }

    /** Bytes that were written when a row's columns were named one by one. */
    @Test
    void aRowsBytesStay() {
        Row row = new Row()
                .set(Column.ROUND, 300)
                .set(Column.TIME_S, 1234.567890123)
                .set(Column.LOSS, 0.5)
                .set(Column.GAP, 0.25)
                .set(Column.GRAD_NORM_SQ, 1e-9)
                .set(Column.ACCURACY, 0.75)
                .set(Column.GOSSIP_BITS, 1L << 50)
                .set(Column.RESYNC_BITS, 40)
                .set(Column.THEORY_BITS, 5.5)
                .set(Column.WIRE_BYTES, 123456)
                .set(Column.PARTICIPANTS, 20)
                .set(Column.RESPONDERS, 19)
                .set(Column.RESYNCS, 3)
                .set(Column.CONSENSUS_DISTANCE, 1e-3)
                .set(Column.LIVE_PEERS, 19)
                .set(Column.SUSPENDED_EDGES, 2)
                .set(Column.EPOCH, 1)
                .set(Column.ABANDONED_FLOWS, 4);
        assertThat(HexFormat.of()
                        .formatHex(new FrameCodec(7, 3)
                                .encode(3, new Report.Evaluated(row))
                                .toBytes()))
                .isEqualTo("4900ac02cb89ec8ff723000000000000e03f000000000000d03f95d626e80b2e113e000000000000e83f"
                        + "0000808080808080800228000000000000164080890f14130300fca9f1d24d62503f260402085634e34b");
    }

    @Test
    void noKindIsForgottenAbove() {
        assertThat(messages().stream().map(Object::getClass).collect(Collectors.toSet()))
                .isEqualTo(
                        Stream.of(Message.class, Message.Gossip.class, SliceMessage.class, SliceMessage.Transfer.class)
                                .flatMap(kinds -> Arrays.stream(kinds.getPermittedSubclasses()))
                                .filter(kind -> !kind.isInterface())
                                .collect(Collectors.toSet()));
        assertThat(reports().stream().map(Object::getClass).collect(Collectors.toSet()))
                .isEqualTo(Arrays.stream(Report.class.getPermittedSubclasses())
                        .filter(kind -> kind != Report.Checkpointed.class) // It stays in the server's process.
                        .collect(Collectors.toSet()));
    }

    @Test
    void piecesMeanWhatTheWholeFrameMeans() throws DecodeException {
        Random random = new Random(5);
        for (byte[] frame : frames()) {
            FrameCodec.Envelope whole = codec.decode(CompositeBuffer.of(frame));
            for (int length = 1; length < frame.length; length++) {
                assertThat(codec.decode(CompositeBuffer.of(pieces(CompositeBuffer.of(frame), length))))
                        .has(contentsOf(whole));
            }
        }
        double[] state = random.doubles(100_000).toArray();
        byte[] increment = new byte[70_001];
        random.nextBytes(increment);
        CatchUp offer = new CatchUp.Snapshot(5, state, new Increment(4, increment));
        Message large = new Message.Downlink(1, 2, 5, 0, 4, List.of(offer), 7);
        CompositeBuffer frame = codec.encode(3, large);
        assertThat(frame.length()).isGreaterThan(870_000);
        for (int length : List.of(frame.length(), 128 << 10, 70_000, 1001)) {
            assertThat(codec.decode(CompositeBuffer.of(pieces(frame, length))).message())
                    .has(contentsOf(large));
        }
    }

    private static List<byte[]> pieces(CompositeBuffer frame, int length) {
        return IntStream.range(0, (frame.length() + length - 1) / length)
                .mapToObj(k -> frame.toBytes(k * length, Math.min(frame.length(), (k + 1) * length)))
                .toList();
    }

    @Test
    void everyChangedBitIsRefused() {
        for (byte[] frame : frames()) {
            for (int bit = 0; bit < 8 * frame.length; bit++) {
                byte[] changed = frame.clone();
                changed[bit / 8] ^= (byte) (1 << bit % 8);
                assertThatThrownBy(() -> codec.decode(CompositeBuffer.of(changed)))
                        .isInstanceOf(DecodeException.class);
            }
        }
    }

    @Test
    void framesOfOtherSessionsAndVersionsAreRefused() {
        byte[] frame = codec.encode(3, new Message.Grant(9, Epoch.first(1), new BitSet()))
                .toBytes();
        assertThatThrownBy(() -> new FrameCodec(SESSION + 1, HUB).decode(CompositeBuffer.of(frame)))
                .hasMessageContaining("wrong checksum");
        byte[] other = frame.clone();
        other[0] = (byte) (3 << 5 | other[0] & 31);
        assertThatThrownBy(() -> codec.decode(CompositeBuffer.of(sealed(other, other.length))))
                .hasMessage("a frame of version 3, not 2");
        CompositeBuffer foreignFrame = codec.encode(-1, new Message.Grant(9, Epoch.first(1), new BitSet()));
        assertThatThrownBy(() -> codec.decode(foreignFrame)).hasMessageContaining("node -1");
    }

    /** Bytes with a right checksum that nobody wrote either are refused or are the very bytes of what they decode to. */
    @Test
    void whatDecodesIsCanonical() {
        Random random = new Random(4);
        List<byte[]> frames = frames();
        int accepted = 0;
        for (int k = 0; k < 300_000; k++) {
            byte[] changed = mutated(frames.get(random.nextInt(frames.size())), random);
            try {
                FrameCodec.Envelope envelope = codec.decode(CompositeBuffer.of(changed));
                CompositeBuffer again = envelope.message() != null
                        ? codec.encode(envelope.from(), envelope.message())
                        : codec.encode(envelope.from(), envelope.report());
                // These also have the forms of stored logs.
                if (envelope.report() instanceof Report.Script
                        || envelope.report() instanceof Report.Incident
                        || envelope.report() instanceof Report.Finished) {
                    assertThat(codec.encode(envelope.from(), codec.decode(again).report())
                                    .toBytes())
                            .isEqualTo(again.toBytes());
                } else {
                    assertThat(again.toBytes()).isEqualTo(changed);
                }
                accepted++;
            } catch (DecodeException e) {
                assertThat(e).hasMessageMatching("(?s).+");
            }
        }
        assertThat(accepted).isPositive();
    }

    private static byte[] mutated(byte[] frame, Random random) {
        int length = frame.length - 4;
        byte[] changed = Arrays.copyOf(frame, frame.length + 8);
        switch (random.nextInt(4)) {
            case 0 -> changed[random.nextInt(length)] = (byte) random.nextInt(256);
            case 1 -> length = 1 + random.nextInt(length);
            case 2 -> length += random.nextInt(4);
            default -> {
                int at = random.nextInt(length);
                changed[at] = (byte) 0xFF;
                changed[random.nextInt(length)] ^= (byte) (1 << random.nextInt(8));
            }
        }
        return sealed(changed, length + 4);
    }

    private static byte[] sealed(byte[] frame, int length) {
        byte[] sealed = Arrays.copyOf(frame, length);
        int checksum = CompositeBuffer.of(sealed).checksum(SESSION, length - 4);
        ByteBuffer.wrap(sealed).order(ByteOrder.LITTLE_ENDIAN).putInt(length - 4, checksum);
        return sealed;
    }

    @Test
    void announcedSizesBeyondTheFrameAreRefusedBeforeAllocation() {
        FrameWriter status = new FrameWriter().u8(2 << 5 | 6).varint(0).varint(5);
        assertThatThrownBy(() -> codec.decode(status.varint(Integer.MAX_VALUE).sealed(SESSION)))
                .hasMessageContaining("more bytes are due");
        FrameWriter uplink =
                new FrameWriter().u8(2 << 5 | 1).varint(0).varint(0).zigzag(4);
        assertThatThrownBy(() -> codec.decode(uplink.varint(1L << 35).sealed(SESSION)))
                .hasMessageContaining("beyond 2^31 - 1");
    }

    /** Downlinks, uplinks and exchanges of a run, with rounds moved up to a million, have at most 28 bytes of header. */
    @Test
    void headersOfARunAreAtMost28Bytes() {
        Problem problem = Programs.logistic(Programs.synthetic(), HUB);
        List<Message> sent = new ArrayList<>();
        record(Programs.mcm(problem, 5, 30, 10, Participations.full(HUB)), sent);
        record(Programs.choco(problem, 30, 10), sent);
        int most = 0;
        int counted = 0;
        for (Message message : sent) {
            if (message.payloadBits() > 0) {
                CompositeBuffer frame = codec.encode(0, late(message));
                most = Math.max(most, frame.length() - (int) (message.payloadBits() / 8));
                counted++;
            }
        }
        assertThat(counted).isGreaterThan(1000);
        assertThat(most).isLessThanOrEqualTo(28).isGreaterThan(20);
    }

    private static final long LATER = 1_000_000;

    private static Message late(Message message) {
        if (message instanceof Message.Downlink it) {
            List<CatchUp> offers = new ArrayList<>();
            for (CatchUp offer : it.offers()) {
                CatchUp.Replay replay = (CatchUp.Replay) offer;
                offers.add(new CatchUp.Replay(replay.from() + LATER, late(replay.increments())));
            }
            return new Message.Downlink(
                    it.term(),
                    it.incarnation(),
                    it.round() + LATER,
                    it.coins(),
                    it.acknowledged() + LATER,
                    offers,
                    it.digest());
        }
        if (message instanceof Message.Uplink it) {
            long[] versions = Arrays.stream(it.versions()).map(v -> v + LATER).toArray();
            return new Message.Uplink(it.incarnation(), it.round() + LATER, versions, late(it.increments()), 0, 0);
        }
        Message.Exchange it = (Message.Exchange) message;
        CatchUp.Replay offer = (CatchUp.Replay) it.offer();
        return new Message.Exchange(
                it.epoch(),
                new CatchUp.Replay(offer.from() + LATER, late(offer.increments())),
                it.acknowledged() + LATER,
                it.digest());
    }

    private static List<Increment> late(List<Increment> increments) {
        return increments.stream()
                .map(it -> new Increment(it.round() + LATER, it.bytes()))
                .toList();
    }

    /** Runs the nodes in the plain loop and keeps what they send. */
    private static void record(NodeFactory processes, List<Message> sent) {
        List<Node> nodes = new ArrayList<>();
        for (int i = 0; i <= HUB; i++) {
            Node node = processes.start(i, 0, false);
            nodes.add(new Node() {
                @Override
                public void onStart(Outbox out) {
                    node.onStart(out);
                }

                @Override
                public void onMessage(int from, Message message, Outbox out) {
                    sent.add(message);
                    node.onMessage(from, message, out);
                }
            });
        }
        new PlainLoop(nodes, report -> {}).run();
    }

    /** Worker 3 knows its own key only. */
    @Test
    void framesOfOneWorkerDoNotSpeakForAnother() throws Exception {
        NodeKeys keys = new NodeKeys(NodeKeys.newSecret());
        FrameCodec hub = new FrameCodec(SESSION, HUB, keys);
        FrameCodec three = new FrameCodec(SESSION, HUB, node -> node == 3 ? keys.applyAsLong(3) : 0);
        Message join = new Message.Join(-9);
        assertThat(hub.decode(three.encode(3, join)).message()).isEqualTo(join);
        assertThat(three.decode(3, hub.encode(HUB, 3, join)).message()).isEqualTo(join);
        assertThatThrownBy(() -> hub.decode(three.encode(4, join))).hasMessageContaining("wrong checksum");
        assertThatThrownBy(() -> three.decode(3, hub.encode(HUB, 4, join))).hasMessageContaining("wrong checksum");
        assertThatThrownBy(() -> hub.decode(three.encode(HUB, join))).hasMessageContaining("wrong checksum");
        assertThat(keys.applyAsLong(3))
                .isEqualTo(keys.applyAsLong(3))
                .isNotEqualTo(new NodeKeys(NodeKeys.newSecret()).applyAsLong(3));
    }
}
