package laconic.script.channel;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import laconic.script.deal.Hand;
import laconic.script.deal.Ledger;
import laconic.script.deal.Numbers;
import laconic.script.deal.Shares;
import laconic.script.worker.Loop;

/**
 * The socket on which a script draws its numbers, also while it waits for no round; {@code deal_channel.py} is the other end. A thread
 * serves the script from its {@link Hand}s. So a hand can give numbers back while the script is in a long step.
 *
 * <p>A script has one hand for each <b>lane</b>: lane 0 is {@code run.steps}, and each loader that it reads at the same time has a further
 * one. Each request is a line of JSON, which may also have the fields of {@code Lane} in {@code lanes.py}.
 *
 * <pre>
 * draw {lane, floor, limit, stays} → {number, suspect, limit, settled, trained, left_out, by_site, last_left_out, absent, finished}
 * linger {lane, floor, limit, waits} → the same; after a draw with {@code stays} has ended the pass, see {@link Hand#linger}
 * ledger {lane} → the same without a number; settle {lane} → likewise, once the dealer has settled the ended passes
 * receive {lane, number, the loop's position}, merged {lane, count}, undo {lane, count, suspects, bad}, close {lane, floor}
 * leave {lane}; return {lane}, after a rest
 * site {lane, site, counts, meets, finished}, as {@link Hand.Site}
 * step {lane, floor, stride, asks} → as draw, if it asks; for equal steps, see {@link Hand.Stride}
 * sizes {sizes}, without a lane: what the other workers' screens may read, see {@code screen.py}
 * </pre>
 */
public final class DealChannel implements Loop.Hands, Closeable {

    /** The key under which other workers ask for {@link #sizes}. */
    public static final String SIZES = "sizes";

    private static final ObjectMapper JSON = new ObjectMapper();

    /** A draw waits no longer, because the script must also take part in the rounds. */
    private static final long WAIT_MILLIS = 25;

    /** How long a meeting waits for the other workers' notes, and for the answer to this worker's. */
    private static final long SETTLE_NANOS = 2_000_000_000L;

    private static final long REPORT_NANOS = 20_000_000_000L;

    private final SocketChannel channel;
    private final long process = System.nanoTime();
    private final Map<Integer, Hand> hands = new TreeMap<>();
    private volatile Runnable wake = () -> {};
    private volatile JsonNode position = JSON.nullNode();
    private volatile JsonNode sizes = JSON.nullNode();
    private volatile boolean isOpen = true;

    public DealChannel(Path socket) throws IOException {
        try (SocketPath path = SocketPath.of(socket)) {
            channel = SocketChannel.open(path.address());
        }
        Thread thread = new Thread(this::serve, "laconic-deal");
        thread.setDaemon(true);
        thread.start();
    }

    private void serve() {
        try (BufferedReader lines = new BufferedReader(Channels.newReader(channel, StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                String reply = handle(JSON.readTree(line));
                if (reply != null) {
                    channel.write(ByteBuffer.wrap(reply.getBytes(StandardCharsets.UTF_8)));
                }
                if (isDue()) {
                    wake.run();
                }
            }
        } catch (IOException | InterruptedException e) {
            // The script is gone, which its main channel reports.
        } finally {
            isOpen = false;
            wake.run();
        }
    }

    private synchronized String handle(JsonNode request) throws InterruptedException {
        if (request.has(SIZES)) {
            sizes = request.get(SIZES);
            return null;
        }
        Hand hand = hands.computeIfAbsent(
                request.get("lane").intValue(),
                lane -> new Hand(
                        process,
                        Numbers.Lane.of(lane),
                        new Ledger(
                                request.path("settled").longValue(),
                                request.path("trained").longValue(),
                                request.path("left_out").longValue(),
                                sites(request.path("by_site")))));
        hand.onEnded(request.path("ended").longValue(), request.path("asked").longValue());
        if (request.has("site")) {
            Shares shares = new Shares(request.get("site").intValue(), numbers(request.get("counts")));
            hand.onSite(new Hand.Site(
                    shares,
                    request.path("meets").asBoolean(),
                    request.path("finished").asLong(-1)));
        }
        position = request.has("step") ? request : position;
        long floor = request.path("floor").longValue();
        switch (request.get("do").textValue()) {
            case "receive" -> hand.receive(request.get("number").longValue(), System.nanoTime());
            case "merged" -> hand.onMerged(request.get("count").longValue());
            case "undo" -> {
                hand.undo(request.get("count").intValue());
                hand.blame(numbers(request.path("suspects")), numbers(request.path("bad")));
            }
            case "step" -> {
                Hand.Stride stride = JSON.convertValue(request.get("stride"), Hand.Stride.class);
                long number = hand.draw(floor, stride);
                return request.path("asks").asBoolean() ? reply(hand, number, floor) : null;
            }
            case "ledger" -> {
                return reply(hand, Hand.WAIT, floor);
            }
            case "settle" -> {
                long began = System.nanoTime();
                while (System.nanoTime() - began
                        < Math.max(
                                hand.awaitsLedger() ? SETTLE_NANOS : 0,
                                hand.isReported() && hand.board().count() >= 0 ? 0 : REPORT_NANOS)) {
                    awaitBoard();
                }
                return reply(hand, Hand.WAIT, floor);
            }
            case "close" -> hand.closePass(floor);
            case "site" -> {}
            case "leave" -> hand.leave();
            case "return" -> hand.comeBack();
            default -> {
                long number = draw(hand, floor, request);
                if (number == Hand.WAIT) {
                    awaitBoard();
                    number = draw(hand, floor, request);
                }
                return reply(hand, number, floor);
            }
        }
        return null;
    }

    private static long draw(Hand hand, long floor, JsonNode request) {
        long limit = request.get("limit").longValue();
        return request.get("do").textValue().equals("linger")
                ? hand.linger(floor, limit, request.get("waits").booleanValue(), System.nanoTime())
                : hand.draw(floor, limit, request.path("stays").asBoolean());
    }

    private void awaitBoard() throws InterruptedException {
        wake.run();
        wait(WAIT_MILLIS);
    }

    private static String reply(Hand hand, long number, long floor) {
        Hand.Board board = hand.board();
        ObjectNode reply = JSON.createObjectNode()
                .put("number", number)
                .put("suspect", board.suspects().contains(number))
                .put("limit", hand.othersLimit(floor))
                .put("undrawn", board.undrawn())
                .put("settled", board.ledger().settled())
                .put("trained", board.ledger().trained())
                .put("left_out", board.ledger().leftOut());
        ArrayNode sites = reply.putArray("by_site");
        board.ledger()
                .sites()
                .forEach(it ->
                        sites.addArray().add(it.trained()).add(it.skipped()).add(it.absentNanos()));
        board.lastLeftOut().forEach(reply.putArray("last_left_out")::add);
        board.absent().forEach(reply.putArray("absent")::add);
        if (board.finished() != null) {
            reply.putArray("finished")
                    .add(board.finished().shares().site())
                    .add(board.finished().finished());
        }
        return reply + "\n";
    }

    private static List<Ledger.Site> sites(JsonNode list) {
        return list.valueStream()
                .map(DealChannel::numbers)
                .map(it -> new Ledger.Site(it.get(0), it.get(1), it.get(2), 0))
                .toList();
    }

    private static List<Long> numbers(JsonNode list) {
        return list.valueStream().map(JsonNode::longValue).toList();
    }

    /** False once the script is gone. */
    public boolean isOpen() {
        return isOpen;
    }

    public synchronized boolean isDue() {
        long now = System.nanoTime();
        return isOpen && hands.values().stream().anyMatch(hand -> hand.isDue(now));
    }

    @Override
    public synchronized boolean isUrgent() {
        return isOpen && hands.values().stream().anyMatch(Hand::isUrgent);
    }

    /** The script's last line with its position. */
    public JsonNode position() {
        return position;
    }

    /** The script's last sizes as JSON; null for none. */
    public byte[] sizes() {
        JsonNode last = sizes;
        return last.isNull() ? null : last.toString().getBytes(StandardCharsets.UTF_8);
    }

    /** The task runs whenever the script makes a note due. */
    public DealChannel waking(Runnable task) {
        wake = task;
        return this;
    }

    @Override
    public synchronized Map<Integer, Hand.Note> takeNotes() {
        Map<Integer, Hand.Note> notes = new TreeMap<>();
        if (isDue()) {
            hands.forEach((lane, hand) -> notes.put(lane, hand.note(System.nanoTime())));
        }
        return notes;
    }

    @Override
    public synchronized void onBoards(Map<Integer, Hand.Board> boards) {
        boards.forEach((lane, board) -> hands.get(lane).onBoard(board));
        notifyAll();
    }

    @Override
    public synchronized boolean isReported() {
        return !isOpen || hands.values().stream().allMatch(Hand::isReported);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
