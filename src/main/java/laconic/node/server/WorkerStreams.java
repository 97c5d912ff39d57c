package laconic.node.server;

import java.util.ArrayList;
import java.util.List;
import laconic.math.Draw;
import laconic.math.Purpose;
import laconic.method.ServerMethod;
import laconic.method.SharedScratch;
import laconic.node.Plan;
import laconic.replica.Local;
import laconic.replica.Proposal;
import laconic.replica.Reader;
import laconic.replica.Replica;
import laconic.replica.Stream;
import laconic.replica.Writer;

/** Holds one worker's state of a method: its replicas of all streams, its private vectors, and this round's coin tosses. */
public final class WorkerStreams implements ServerMethod.WorkerEnds {

    private final Plan plan;
    private final List<Stream> streams;
    private final List<Replica> ends = new ArrayList<>();
    private final List<Proposal> uplinks = new ArrayList<>();
    private final List<Local> locals = new ArrayList<>();
    private final ServerMethod.Scratch scratchOfRanges;
    private int coins;

    /** Creates the replicas at version 0. */
    public WorkerStreams(Plan plan, List<Stream> streams, int worker) {
        this(plan, streams, worker, new SharedScratch());
    }

    WorkerStreams(Plan plan, List<Stream> streams, int worker, ServerMethod.Scratch scratchOfRanges) {
        this.scratchOfRanges = scratchOfRanges;
        this.plan = plan;
        this.streams = streams;
        for (Stream stream : streams) {
            int copy = stream.copyOf(worker);
            if (stream.way() == Stream.Way.UP) {
                Proposal uplink = new Proposal(stream, copy, plan.n(), plan.randomness(), plan.wire());
                uplinks.add(uplink);
                ends.add(uplink);
            } else {
                ends.add(new Replica(stream, stream.address(copy, plan.n()), plan.randomness()));
            }
        }
    }

    /** The replicas in stream order. Those of uplink streams are {@link Proposal}s. */
    public List<Replica> ends() {
        return ends;
    }

    List<Proposal> uplinks() {
        return uplinks;
    }

    public List<Local> locals() {
        return locals;
    }

    int coins() {
        return coins;
    }

    /** @param coins this round's tosses, as {@link ServerStreams#coins} returns them */
    public void setCoins(int coins) {
        this.coins = coins;
    }

    /**
     * Matches a server that has {@linkplain ServerStreams#adopt adopted} these replicas, which are in stream order. Memories restart, and
     * local vectors stay.
     */
    public void adopt(List<Replica> replicas) {
        for (int s = 0; s < ends.size(); s++) {
            if (ends.get(s) instanceof Proposal memory) {
                memory.restart();
            } else if (ends.get(s) != replicas.get(s)) {
                ends.get(s).copy(replicas.get(s));
            }
        }
    }

    public void endStep(long round) {
        uplinks.forEach(uplink -> uplink.endStep(round));
    }

    @Override
    public Reader down(Stream stream) {
        return ends.get(stream.indexIn(streams));
    }

    @Override
    public Writer up(Stream stream) {
        return (Proposal) ends.get(stream.indexIn(streams));
    }

    @Override
    public Local local(double[] start) {
        Local local = new Local(start);
        locals.add(local);
        return local;
    }

    @Override
    public Draw common(Purpose purpose, long round) {
        return plan.common(purpose, round);
    }

    @Override
    public ServerMethod.Scratch scratchOfRanges() {
        return scratchOfRanges;
    }

    @Override
    public boolean coin(Purpose coin) {
        return (coins & ServerStreams.bit(coin)) != 0;
    }
}
