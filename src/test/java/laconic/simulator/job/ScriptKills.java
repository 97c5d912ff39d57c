package laconic.simulator.job;

import static laconic.simulator.job.MainJob.SECOND;
import static laconic.simulator.job.MainJob.require;

import java.util.List;
import java.util.SplittableRandom;

/** Kills one worker's script in a {@link MainJob}, once or twice. The new process may load for minutes, and must hold up nobody. */
final class ScriptKills {

    /** The longest time without a step of another worker. It has room for a meeting with lost messages, and for a site's long turn. */
    private static final long PAUSE_MAX_NANOS = 18 * SECOND;

    private static final List<Integer> LOAD_SECONDS = List.of(2, 20, 20, 130);

    private final Dice dice;
    private final int victim;

    /** The script dies with its first step from this one on. */
    private long step;

    private int kills;
    private long movedNanos = Long.MAX_VALUE;

    ScriptKills(long seed, Scripts scripts) {
        dice = new Dice(new SplittableRandom(~seed));
        victim = dice.random().nextInt(scripts.n);
        kills = dice.oneIn(3) ? 2 : 1;
        int end = dice.anyOf(List.of(scripts.steps / 2, scripts.steps));
        step = dice.oneIn(2)
                ? end - 1 - dice.random().nextInt(2 * scripts.n)
                : dice.random().nextInt(scripts.steps);
    }

    boolean hasKilled() {
        return movedNanos != Long.MAX_VALUE;
    }

    /** Call it after a script has run. */
    void follow(StandInLoop loop, boolean hasStepped, long nanos) {
        if (loop.worker == victim) {
            if (hasStepped && kills > 0 && loop.lastStep >= step) {
                kills--;
                step += dice.random().nextInt(20);
                movedNanos = Math.min(movedNanos, nanos);
                loop.kill(dice.anyOf(LOAD_SECONDS) * SECOND);
            } else if (hasStepped && hasKilled()) {
                movedNanos = nanos;
            }
        } else if (hasKilled() && !loop.isEnding) {
            movedNanos = hasStepped ? nanos : movedNanos;
            require(nanos - movedNanos <= PAUSE_MAX_NANOS, "worker " + loop.worker + " waits for a script that starts");
        }
    }
}
