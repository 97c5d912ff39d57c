package laconic.experiment;

import java.util.List;
import java.util.function.Function;
import laconic.method.StepSize;

/** The catalogue entries of the step size (learning rate) schedules. */
final class StepSchedules {

    private static final String KIND = "schedule";
    private static final Kind<Long> ROUND = Kind.whole(1, Long.MAX_VALUE);

    private static final Key<Long> WARM_UP = Key.of(
            "warm-up",
            Kind.whole(0, Long.MAX_VALUE),
            0L,
            "rounds w of warm-up, in which the step is multiplied by (t + 1)/w");
    private static final Key<Double> A = Key.required("a", Kind.above(0), "a of a/(b + t)");
    private static final Key<Double> B = Key.required("b", Kind.above(0), "b of a/(b + t)");
    private static final Key<Double> SIZE = Key.required("size", Kind.above(0), "the first and largest step");
    private static final Key<Double> LEAST = Key.of("least", Kind.atLeast(0), 0.0, "the last and smallest step");
    private static final Key<Long> ROUNDS =
            Key.required("rounds", ROUND, "round T from which the step is smallest; usually stop.rounds");
    private static final Key<Double> FACTOR = Key.of("factor", Kind.share(), 0.1, "factor of each decrease");
    private static final Key<List<Long>> AT =
            Key.required("at", Kind.listOf(ROUND), "rounds at which the step decreases");

    static final List<Entry<Function<Settings, StepSize>>> ENTRIES = List.of(
            new Entry<>(
                    "decreasing",
                    KIND,
                    "a/(b + t)",
                    "Beznosikov et al. 2020, arXiv:2002.12410",
                    List.of(A, B, WARM_UP),
                    "a = 1, b = 10",
                    s -> StepSize.decreasing(s.get(A), s.get(B))),
            new Entry<>(
                    "cosine",
                    KIND,
                    "least + (size - least) (1 + cos(pi p))/2, where p rises linearly from 0 at round w to 1 at round T",
                    "Loshchilov, Hutter 2016, arXiv:1608.03983, without restarts",
                    List.of(SIZE, LEAST, ROUNDS, WARM_UP),
                    "size = 0.1, rounds = 500",
                    StepSchedules::cosine),
            new Entry<>(
                    "steps",
                    KIND,
                    "size times factor^k after k of the rounds in at",
                    "torch.optim.lr_scheduler.MultiStepLR",
                    List.of(SIZE, FACTOR, AT, WARM_UP),
                    "size = 0.1, at = [250, 400]",
                    s -> StepSize.steps(s.get(SIZE), s.get(FACTOR), s.get(AT))));

    private StepSchedules() {}

    /** A schedule's step sizes, including its warm-up. */
    static StepSize of(Part<Function<Settings, StepSize>> schedule) {
        StepSize sizes = schedule.entry().builder().apply(schedule.settings());
        long warmUp = schedule.settings().get(WARM_UP);
        return warmUp == 0 ? sizes : sizes.warmedUp(warmUp);
    }

    private static StepSize cosine(Settings s) {
        if (s.get(LEAST) > s.get(SIZE)) {
            throw s.place(LEAST)
                    .refuse("= " + Decimal.exact(s.get(LEAST)) + " is more than size = " + Decimal.exact(s.get(SIZE)));
        }
        if (s.get(WARM_UP) >= s.get(ROUNDS)) {
            throw s.place(WARM_UP).refuse("= " + s.get(WARM_UP) + " leaves nothing of rounds = " + s.get(ROUNDS));
        }
        return StepSize.cosine(s.get(SIZE), s.get(LEAST), s.get(WARM_UP), s.get(ROUNDS));
    }
}
