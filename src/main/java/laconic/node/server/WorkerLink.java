package laconic.node.server;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import laconic.compress.Payload;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.math.ParallelPasses;
import laconic.node.AdaptiveTimeout;
import laconic.node.Message;
import laconic.node.RetryBounds;
import laconic.node.SliceMessage;
import laconic.replica.CatchUp;
import laconic.replica.Outlet;
import laconic.replica.Replica;
import laconic.replica.Stream;

/** The server's state of one worker: its incarnation, the versions sent and acknowledged, its time-out and its response rate. */
final class WorkerLink {

    private static final int MAX_NONCES = 8;
    private static final int INCARNATIONS_PER_TERM = 1 << 16;
    private static final int TERMS_MAX = (1 << 15) - 1;
    private static final int ROUNDS_REMEMBERED = Long.SIZE;
    private static final double MIN_RATE = 0.1;
    private static final int ALWAYS_LATE_MIN_ROUNDS = 16;

    /** Limits a reply to a returning worker, because other messages on the server's link wait behind that reply. */
    private static final long REPLY_BITS = 8 << 20;

    /** A reply may wait behind another one. Its first time-out allows for that at 1 Mbit/s. */
    private static final long REPLY_NANOS_PER_BIT = 2000;

    private final int worker;
    private final ServerStreams ends;
    private final List<Replica> uplinks;
    private final long[] acknowledged;
    private final long[] sent;
    private final AdaptiveTimeout timeout;
    private final List<Long> nonces = new ArrayList<>();
    private int incarnation;
    private boolean needsState;
    private boolean replyOutstanding;
    /** The round of the newest {@link Message.Update}; {@link #updateVersions} has its versions. Neither is checkpointed. */
    private long updateRound = Message.Downlink.NONE;

    private final long[] updateVersions;
    private boolean updated;
    /** Whether the downlink is held back until the worker acknowledges the update. */
    private boolean updating;

    /** The last request for ranges that was answered, and the time-out of its reply. */
    private SliceMessage.RangesRequest answered;

    private final AdaptiveTimeout replyTimeout;

    /** The newest round of a downlink or an update to this incarnation. */
    private long servedRound = Message.Downlink.NONE;

    private long askedRound = Message.Downlink.NONE;
    private long applied = Message.Downlink.NONE;
    private long answers;
    private int asks;
    private long lostBits;
    private long repeatedBits;
    private long lostBefore;
    private long repeatedBefore;

    WorkerLink(int worker, ServerStreams ends, RetryBounds retry) {
        this.worker = worker;
        this.ends = ends;
        uplinks = IntStream.range(0, ends.streams.size())
                .mapToObj(s -> ends.shared(s, worker))
                .filter(copy -> copy.stream().way() == Stream.Way.UP)
                .toList();
        acknowledged = new long[ends.streams.size()];
        sent = new long[acknowledged.length];
        updateVersions = new long[acknowledged.length];
        timeout = new AdaptiveTimeout(retry);
        long patience = Math.min(retry.maxNanos(), retry.minNanos() + REPLY_NANOS_PER_BIT * rangeBits());
        replyTimeout = new AdaptiveTimeout(new RetryBounds(patience, patience, retry.maxNanos()));
    }

    private long rangeBits() {
        return ends.shared(0, worker).snapshotBits();
    }

    void save(StateWriter out) {
        out.numbers(acknowledged).numbers(sent).count(nonces.size());
        nonces.forEach(out::number);
        out.count(incarnation).flag(needsState).number(askedRound);
        out.number(applied).number(answers).count(asks);
        out.count(lostBits).count(repeatedBits).count(lostBefore).count(repeatedBefore);
        timeout.save(out);
    }

    void load(StateReader in) throws DecodeException {
        in.numbers(acknowledged);
        in.numbers(sent);
        nonces.clear();
        for (int left = in.length(1); left > 0; left--) {
            nonces.add(in.number());
        }
        incarnation = in.size();
        needsState = in.flag();
        replyOutstanding = false;
        askedRound = in.number();
        applied = in.number();
        answers = in.number();
        asks = in.size();
        lostBits = in.count();
        repeatedBits = in.count();
        lostBefore = in.count();
        repeatedBefore = in.count();
        if (!in.isBefore(3)) {
            timeout.load(in);
        }
    }

    int incarnation() {
        return incarnation;
    }

    /**
     * The estimated share r̂ of rounds that the worker answers, at least 0.1: (k + 1) / (m + 1) after k answers in the last m ≤ 64 closed
     * rounds that asked it. If rounds are answered independently with probability r, 1/r̂ has the mean (1 − (1 − r)^(m+1)) / r and does not
     * depend on the current answer. So an answer weighted by 1/r̂ counts once on average (Chapman 1951, for inverse binomial counts). An
     * outage is not random: rounds in which the worker is lost are left out, or it would return with ten times its weight.
     */
    double responseRate() {
        return Math.max(MIN_RATE, (Long.bitCount(answers) + 1.0) / (asks + 1));
    }

    /** Records whether the worker counted in a closed round that asked it. */
    void recordResponse(boolean yes) {
        answers = answers << 1 | (yes ? 1 : 0);
        asks = Math.min(ROUNDS_REMEMBERED, asks + 1);
    }

    /** Whether the worker is always late: it counted in none of the last 64 rounds that asked it, and at least 16 did ask it. */
    boolean isAlwaysLate() {
        return answers == 0 && asks >= ALWAYS_LATE_MIN_ROUNDS;
    }

    /** Payload bits of this worker's uplinks that did not count. */
    long lostBits() {
        return lostBefore + lostBits;
    }

    /** Counts a buffered uplink as lost, because the incarnation that sent it can no longer report that. */
    void lost(List<Payload> payloads) {
        payloads.forEach(payload -> lostBefore += payload.bits());
    }

    /** Payload bits of this worker's resent uplinks. */
    long repeatedBits() {
        return repeatedBefore + repeatedBits;
    }

    /** Handles a join. Returns true if the nonce is new; that starts an incarnation above all that earlier terms may have given. */
    boolean onJoin(long nonce, int term) {
        if (nonces.contains(nonce)) {
            return false;
        }
        if (nonces.size() == MAX_NONCES) {
            nonces.remove(0);
        }
        nonces.add(nonce);
        renew(term);
        return true;
    }

    /** Starts a new incarnation, which must get the whole state: the worker's replicas do not match this server's. */
    void renew(int term) {
        incarnation = Math.max(incarnation, Math.min(term, TERMS_MAX) * INCARNATIONS_PER_TERM) + 1;
        needsState = true;
        servedRound = Message.Downlink.NONE;
        updateRound = Message.Downlink.NONE;
        updated = false;
        updating = false;
        replyOutstanding = false;
        applied = Message.Downlink.NONE;
        lostBefore += lostBits;
        repeatedBefore += repeatedBits;
        lostBits = 0;
        repeatedBits = 0;
    }

    /** Assumes that the worker lacks at most the increments that the server retains. If it lacks more, it will join. */
    void assumeCurrent() {
        Arrays.setAll(
                acknowledged,
                s -> ends.shared(s, worker) instanceof Outlet outlet
                        ? outlet.oldestVersion()
                        : ends.shared(s, worker).version());
        System.arraycopy(acknowledged, 0, sent, 0, sent.length);
    }

    /** Whether the worker needs the whole state. */
    boolean needsWholeState() {
        return needsState;
    }

    /** Whether the first downlink of a round would carry more than one range beside the newest increments. */
    boolean lacksMuch(long round) {
        long bits = 0;
        for (int s = 0; s < sent.length && bits <= rangeBits(); s++) {
            if (ends.shared(s, worker) instanceof Outlet outlet && acknowledged[s] < outlet.oldestVersion()) {
                bits += outlet.bitsSince(acknowledged[s]);
            }
        }
        return round != servedRound && (needsState || bits > rangeBits());
    }

    /** Records the versions and counters in an uplink of the current incarnation, even a late one. */
    void onUplink(Message.Uplink uplink, long now) {
        needsState = false;
        if (replyOutstanding && uplink.round() >= askedRound) {
            replyOutstanding = false;
            timeout.onReply(now);
        }
        Arrays.setAll(acknowledged, s -> Math.max(acknowledged[s], uplink.versions()[s]));
        lostBits = Math.max(lostBits, uplink.lostBits());
        repeatedBits = Math.max(repeatedBits, uplink.repeatedBits());
    }

    /** Extends the time-out if the heartbeat is for the round that the worker owes. */
    void onHeartbeat(Message.Heartbeat working, long now) {
        if (replyOutstanding && working.round() == askedRound) {
            timeout.onHeartbeat(working.nextHeartbeatNanos(), now);
        }
    }

    void applied(long round) {
        applied = round;
    }

    /** Whether a reply is outstanding and not yet overdue, so that the worker may still be computing. */
    boolean replyOutstanding(long now) {
        return (replyOutstanding || updating) && !timeout.isExpired(now);
    }

    long askedRound() {
        return askedRound;
    }

    /**
     * Builds the downlink of a round, and counts its bits.
     *
     * @param lost whether the worker was lost, and has not counted since
     * @param now the host's clock
     */
    Message.Downlink downlink(int term, long round, int coins, BitCounter bitCounter, boolean lost, long now) {
        List<CatchUp> offers = new ArrayList<>(sent.length);
        long digest = 0;
        long bits = 0;
        boolean late = lost || asks > 0 && (answers & 1) == 0;
        for (int s = 0; s < sent.length; s++) {
            Replica replica = ends.shared(s, worker);
            CatchUp catchUp;
            if (needsState) {
                catchUp = replica.sharedSnapshot();
                bitCounter.resync(catchUp.bits());
                sent[s] = replica.version();
            } else if (replica instanceof Outlet outlet) {
                catchUp = outlet.since(acknowledged[s]);
                bitCounter.down(catchUp, acknowledged[s], sent[s], late, outlet);
                sent[s] = outlet.version();
                catchUp = updated && updateVersions[s] > acknowledged[s] ? outlet.since(updateVersions[s]) : catchUp;
            } else {
                catchUp = new CatchUp.Replay(replica.version(), List.of());
            }
            offers.add(catchUp);
            bits += catchUp.bits();
            digest = Message.Downlink.digest(digest, replica.digest());
        }
        if (replyOutstanding) {
            timeout.onRetry(now);
        } else {
            timeout.onRequest(now, bits);
        }
        replyOutstanding = true;
        updating = false;
        askedRound = round;
        servedRound = round;
        return new Message.Downlink(term, incarnation, round, coins, applied, offers, digest);
    }

    /**
     * The increments of a round's downlink, to be sent ahead of it. Their bits are counted with that downlink, so an evaluation changes no
     * count. Returns null if the worker has them, or if they may be in flight.
     */
    Message.Update update(int term, long round, long now) {
        if (replyOutstanding(now) || updateRound == round && updated) {
            return null;
        }
        List<CatchUp> offers = new ArrayList<>(sent.length);
        long digest = 0;
        for (int s = 0; s < sent.length; s++) {
            Replica replica = ends.shared(s, worker);
            long have = updated ? Math.max(acknowledged[s], updateVersions[s]) : acknowledged[s];
            offers.add(needsState ? replica.sharedSnapshot() : offer(replica, have));
            updateVersions[s] = replica.version();
            digest = Message.Downlink.digest(digest, replica.digest());
        }
        Message.Update update =
                new Message.Update(new Message.Downlink(term, incarnation, round, 0, applied, offers, digest));
        if (updateRound == round) {
            timeout.onRetry(now);
        } else {
            timeout.onRequest(now, update.payloadBits());
        }
        updateRound = round;
        servedRound = round;
        updated = false;
        updating = true;
        return update;
    }

    private boolean fits(SliceMessage.RangesRequest request) {
        return request.incarnation() == incarnation && request.versions().size() == sent.length;
    }

    /** Records the versions of a worker that catches up. A replica that is ahead of the server's counts as none. */
    void onRangesRequest(SliceMessage.RangesRequest request) {
        if (fits(request)) {
            needsState = false;
            replyOutstanding = false;
            updated = false;
            for (int s = 0; s < sent.length; s++) {
                long version = request.versions().get(s);
                acknowledged[s] = version > ends.shared(s, worker).version() ? -1 : version;
                sent[s] = acknowledged[s];
            }
        }
    }

    /** A retry gets no second reply while the first one may be on its way. */
    boolean needsReply(SliceMessage.RangesRequest request, long now) {
        if (answered == null
                || answered.incarnation() != request.incarnation()
                || answered.number() != request.number()) {
            if (answered != null
                    && request.held() > answered.held()) { // The worker has asked as soon as it had the reply.
                replyTimeout.onReply(now);
            }
            answered = request;
            replyTimeout.onRequest(now);
            return true;
        }
        boolean isOverdue = replyTimeout.isExpired(now);
        if (isOverdue) {
            replyTimeout.onRetry(now);
        }
        return isOverdue;
    }

    /**
     * Answers a worker that catches up beside the rounds. The offers keep the streams that it holds up to date. They add further streams,
     * up to the first whole range or {@link #REPLY_BITS}.
     */
    Message.Downlink ranges(int term, long round, SliceMessage.RangesRequest request) {
        List<CatchUp> offers = new ArrayList<>();
        long digest = 0;
        if (fits(request)) {
            long added = 0;
            for (int s = 0;
                    s < sent.length && (added < REPLY_BITS || !(ends.shared(s, worker) instanceof Outlet));
                    s++) {
                Replica replica = ends.shared(s, worker);
                CatchUp offer = offer(replica, acknowledged[s]);
                added += offer instanceof CatchUp.Snapshot ? REPLY_BITS : s < request.held() ? 0 : offer.bits();
                offers.add(offer);
                digest = Message.Downlink.digest(digest, replica.digest());
            }
        }
        return new Message.Downlink(term, incarnation, round, 0, applied, offers, digest);
    }

    /** What a worker at version {@code have} lacks. Of an uplink stream it lacks nothing. */
    private static CatchUp offer(Replica replica, long have) {
        return replica instanceof Outlet outlet ? outlet.since(have) : new CatchUp.Replay(replica.version(), List.of());
    }

    /** Handles the acknowledgement of an update. Returns whether the downlink was held back for it. */
    boolean updated(Message.Updated answer) {
        if (answer.incarnation() != incarnation || answer.round() != updateRound) {
            return false;
        }
        if (needsState) {
            needsState = false;
            System.arraycopy(updateVersions, 0, acknowledged, 0, sent.length);
            System.arraycopy(updateVersions, 0, sent, 0, sent.length);
        }
        boolean waited = updating;
        updated = true;
        updating = false;
        replyOutstanding &= !waited;
        return waited;
    }

    long updateRound() {
        return updateRound;
    }

    /** The version of stream {@code s} that the worker has acknowledged. */
    long acknowledged(int s) {
        return acknowledged[s];
    }

    /** Whether an uplink matches the method's streams in shape, and names only versions that exist. */
    boolean isValid(Message.Uplink uplink) {
        boolean whole = uplink.increments().size() == uplinks.size()
                || uplink.increments().isEmpty();
        if (!whole || uplink.versions().length != acknowledged.length) {
            return false;
        }
        for (int s = 0; s < acknowledged.length; s++) {
            long version = uplink.versions()[s];
            if (version < 0 || version > ends.shared(s, worker).version()) {
                return false;
            }
        }
        return true;
    }

    /** Folds the increments of an uplink that counts into the server's replicas. The payloads are in stream order. */
    void fold(Message.Uplink uplink, List<Payload> payloads) {
        for (int k = 0; k < payloads.size(); k++) {
            uplinks.get(k).fold(uplink.increments().get(k), payloads.get(k));
        }
    }

    /** Decodes an uplink's increments, in stream order. */
    List<Payload> decode(Message.Uplink uplink) throws DecodeException {
        Payload[] payloads =
                new Payload[Math.min(uplinks.size(), uplink.increments().size())];
        // Checking a byte takes about as long as a pass takes for a coordinate.
        ParallelPasses.eachPart(payloads.length, uplink.payloadBits() / Byte.SIZE, k -> {
            payloads[k] = uplinks.get(k).decode(uplink.increments().get(k));
            if (uplinks.get(k).stream().isRange()) {
                payloads[k].shrink();
            }
        });
        return List.of(payloads);
    }
}
