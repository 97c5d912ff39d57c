package laconic.node;

import java.util.Map;

/** A gradient source that stops at a given round, like a training loop that has finished. */
public final class EndingGradients extends WatchedGradients {

    public static final String WHY = "its loop has come to its end";

    private final long end;
    private long round;

    /** @param end the first round without a gradient */
    public EndingGradients(long end, Gradients source) {
        super(source);
        this.end = end;
    }

    /** The same nodes, of which some have loops that end; those of later processes do not. */
    public static NodeFactory in(NodeFactory processes, Map<Integer, Long> ends) {
        return (number, process, returning, watch) -> processes.start(
                number,
                process,
                returning,
                source -> watch.apply(
                        ends.containsKey(number) && process == 0
                                ? new EndingGradients(ends.get(number), source)
                                : source));
    }

    @Override
    public void begin(long next) {
        round = next;
        source.begin(next);
    }

    @Override
    public boolean gradient(double[] x, double[] into) {
        if (round >= end) {
            throw new DeclinedException(Report.Outcome.STOPPED, WHY);
        }
        return source.gradient(x, into);
    }
}
