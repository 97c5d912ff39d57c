package laconic.simulator.check;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import laconic.experiment.FaultsConfig;
import laconic.node.Odds;

/**
 * Minimises the injected faults with which a simulated run still fails, by removing and halving them one at a time. This is greedy delta
 * debugging (Zeller, Hildebrandt 2002).
 */
public final class FaultShrinker {

    private static final int TRIES_MAX = 500;
    private static final double LEAST_ODDS = 0.01;
    private static final long LEAST_DELAY = 1_000_000L;

    /**
     * A failing run: its faults and its length.
     *
     * @param rounds after which the run ends
     */
    public record Case(FaultsConfig faults, long rounds) {}

    private final Predicate<Case> fails;
    private int tries;

    /** @param fails whether a run with these faults fails in the same way */
    public FaultShrinker(Predicate<Case> fails) {
        this.fails = fails;
    }

    /** The least failing case that was found, which may be {@code failing} itself. */
    public Case shrunk(Case failing) {
        Case least = failing;
        for (Case next = smaller(least); next != null; next = smaller(least)) {
            least = next;
        }
        return least;
    }

    private Case smaller(Case of) {
        for (Case candidate : candidates(of)) {
            if (tries < TRIES_MAX && !candidate.equals(of)) {
                tries++;
                if (fails.test(candidate)) {
                    return candidate;
                }
            }
        }
        return null;
    }

    /** Smaller cases, those that remove the most first. */
    private static List<Case> candidates(Case of) {
        List<Case> all = new ArrayList<>();
        FaultsConfig f = of.faults;
        for (long rounds : new long[] {of.rounds / 4, of.rounds / 2, of.rounds * 3 / 4, of.rounds - 1}) {
            if (rounds > 0) {
                all.add(new Case(f, rounds));
            }
        }
        List<Object> events = Stream.of(f.crashes(), f.partitions(), f.pauses(), f.slow(), f.limits())
                .flatMap(List::stream)
                .collect(Collectors.toList());
        without(events).forEach(it -> all.add(new Case(with(f, f.odds(), f.queue(), it), of.rounds)));
        odds(f.odds()).forEach(it -> all.add(new Case(with(f, it, f.queue(), events), of.rounds)));
        all.add(new Case(with(f, f.odds(), 0, events), of.rounds));
        return all;
    }

    /** @param events crashes, partitions and all else that happens at set times or to some workers */
    private static FaultsConfig with(FaultsConfig f, Odds odds, int queue, List<Object> events) {
        return new FaultsConfig(
                odds,
                queue,
                only(FaultsConfig.Crash.class, events),
                only(FaultsConfig.Partition.class, events),
                only(FaultsConfig.Pause.class, events),
                only(FaultsConfig.Slow.class, events),
                only(FaultsConfig.Limit.class, events),
                f.disk(),
                f.untilNanos());
    }

    private static <T> List<T> only(Class<T> kind, List<Object> events) {
        return events.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    /** A list without either half, and without each element. */
    private static List<List<Object>> without(List<Object> list) {
        List<List<Object>> shorter = new ArrayList<>();
        int half = list.size() / 2;
        if (half > 1) {
            shorter.add(list.subList(0, half));
            shorter.add(list.subList(half, list.size()));
        }
        for (int k = 0; k < list.size(); k++) {
            List<Object> rest = new ArrayList<>(list);
            rest.remove(k);
            shorter.add(rest);
        }
        return shorter;
    }

    private static List<Odds> odds(Odds o) {
        List<Odds> smaller = new ArrayList<>();
        for (double share : new double[] {0, 0.5}) {
            smaller.add(new Odds(less(o.loss(), share), o.duplicate(), o.reorder(), o.corrupt(), o.delayNanos()));
            smaller.add(new Odds(o.loss(), less(o.duplicate(), share), o.reorder(), o.corrupt(), o.delayNanos()));
            smaller.add(new Odds(o.loss(), o.duplicate(), less(o.reorder(), share), o.corrupt(), o.delayNanos()));
            smaller.add(new Odds(o.loss(), o.duplicate(), o.reorder(), less(o.corrupt(), share), o.delayNanos()));
            long delay = (long) (share * o.delayNanos());
            long less = share == 0 || delay >= LEAST_DELAY ? delay : o.delayNanos();
            smaller.add(new Odds(o.loss(), o.duplicate(), o.reorder(), o.corrupt(), less));
        }
        return smaller;
    }

    private static double less(double odds, double share) {
        return share == 0 || share * odds >= LEAST_ODDS ? share * odds : odds;
    }
}
