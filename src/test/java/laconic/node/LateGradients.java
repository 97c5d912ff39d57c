package laconic.node;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import laconic.math.SeededRandomness;

/**
 * A gradient source that answers late, like an external process: after up to two unsuccessful polls, as the seed decides. It detects a
 * caller that moves the point meanwhile or leaves a step unsettled.
 */
public final class LateGradients extends WatchedGradients {

    private static final int EMPTY_POLLS_MAX = 2;

    private record Answer(double[] x, double[] gradient) {}

    private final long seed;
    private final List<Answer> answers = new ArrayList<>();
    private long round;
    private int emptyPolls;
    private boolean open;

    public LateGradients(Gradients source, long seed) {
        super(source);
        this.seed = seed;
    }

    /** The same nodes, whose gradients come later. */
    public static NodeFactory in(NodeFactory processes) {
        return (number, process, returning, watch) -> processes.start(
                number, process, returning, source -> watch.apply(new LateGradients(source, number + 31 * process)));
    }

    /** Whether a swarm's seed has them: about every third, whatever else it has. */
    public static boolean drawn(long seed) {
        return Math.floorMod(SeededRandomness.mix(seed + 3), 3) == 0;
    }

    @Override
    public void begin(long next) {
        if (open) {
            throw new AssertionError("round " + next + " begins, and the step of round " + round + " was not settled");
        }
        open = true;
        round = next;
        answers.clear();
        emptyPolls = 0;
        source.begin(next);
    }

    @Override
    public boolean gradient(double[] x, double[] into) {
        if (answers.stream().noneMatch(answer -> Arrays.equals(answer.x, x))) {
            if (emptyPolls > 0) {
                throw new AssertionError("in round " + round + ", another point than the one that is waited for");
            }
            source.gradient(x, into);
            answers.add(new Answer(x.clone(), into.clone()));
            long address = SeededRandomness.mix(seed + SeededRandomness.mix(round * 31 + answers.size()));
            emptyPolls = (int) Math.floorMod(address, EMPTY_POLLS_MAX + 1L);
        }
        Arrays.fill(into, Double.NaN);
        Answer newest = answers.get(answers.size() - 1);
        if (emptyPolls > 0 && Arrays.equals(newest.x, x)) {
            emptyPolls--;
            return false;
        }
        Answer answer = answers.stream()
                .filter(each -> Arrays.equals(each.x, x))
                .findFirst()
                .orElseThrow();
        System.arraycopy(answer.gradient, 0, into, 0, into.length);
        return true;
    }

    @Override
    public void settle(boolean counted) {
        open = false;
        source.settle(counted);
    }
}
