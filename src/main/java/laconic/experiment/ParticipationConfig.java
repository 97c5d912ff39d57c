package laconic.experiment;

import java.util.List;
import laconic.math.Randomness;
import laconic.node.Plan;
import laconic.node.server.Participation;
import laconic.node.server.Participation.Deadline;
import laconic.node.server.Sampling;

/**
 * The experiment's section {@code participation}: how workers are sampled for a round, and its quorum and deadline.
 *
 * @param fraction of the workers that is sampled, in (0, 1]
 * @param quorum fraction of the sampled workers, in (0, 1], below which the round is retried
 * @param deadline when a round closes without everyone
 * @param lost the policy for lost workers
 */
public record ParticipationConfig(double fraction, Rule rule, double quorum, Deadline deadline, Plan.Lost lost) {

    /** How workers are sampled. */
    public enum Rule {
        /** Each worker independently with probability {@code fraction}; an empty sample is drawn again. */
        BERNOULLI,
        /** max(1, round(fraction n)) distinct workers. */
        FIXED,
        /** max(1, round(fraction n)) draws with replacement. */
        WITH_REPLACEMENT
    }

    static final Key<Double> FRACTION = Key.of("fraction", Kind.share(), 1.0, "share of workers sampled in a round");
    private static final Key<Rule> SAMPLING = Key.of(
            "sampling",
            Kind.choice(Rule.class),
            Rule.BERNOULLI,
            "bernoulli: each worker with probability fraction; fixed: exactly this share; with-replacement: "
                    + "a worker may be drawn twice");
    private static final Key<Double> QUORUM = Key.of(
            "quorum",
            Kind.share(),
            0.5,
            "share of sampled workers that must answer before the deadline; otherwise the server asks again");
    static final Key<Deadline> DEADLINE = Key.of(
            "deadline",
            deadlines(),
            Deadline.NONE,
            "when a round closes without all answers; none: waits for all reachable workers; auto: 3 times "
                    + "the running median response time");

    static final Key<Plan.Lost> LOST = Key.of(
            "lost",
            Kind.choice(Plan.Lost.class),
            Plan.Lost.STAND_IN,
            "unreachable workers: stand-in uses the server's last state of them; leave excludes them from "
                    + "the mean until they return");

    static final Key<Double> SENDERS = Key.optional(
            "senders",
            Kind.share(),
            "share of workers that send in a round, in rotation; the others train on, and send their updates later; by default all");

    static final List<Key<?>> KEYS = List.of(FRACTION, SENDERS, SAMPLING, QUORUM, DEADLINE, LOST);

    static ParticipationConfig of(Settings s) {
        if (s.get(QUORUM) == 1 && !s.get(DEADLINE).equals(Deadline.NONE)) {
            throw s.place(DEADLINE)
                    .refuse("contradicts quorum = 1, which waits for everyone; it must be none, or quorum"
                            + " below 1");
        }
        return new ParticipationConfig(s.get(FRACTION), s.get(SAMPLING), s.get(QUORUM), s.get(DEADLINE), s.get(LOST));
    }

    static void checkSenders(Settings experiment) {
        Settings section = experiment.get(ExperimentKeys.PARTICIPATION);
        if (section.get(SENDERS) != null && !LocalConfig.keepsUnsent(experiment)) {
            throw section.place(SENDERS)
                    .refuse(
                            "needs the automatic settings, or fragments with method.residual-in-model = true; otherwise take fraction");
        }
        if (section.get(SENDERS) != null && section.get(FRACTION) < 1) {
            throw section.place(SENDERS).refuse("contradicts fraction; give one of them");
        }
    }

    public Participation of(int n, Randomness randomness) {
        return new Participation(sampling(n, randomness), quorum, deadline);
    }

    private Sampling sampling(int n, Randomness randomness) {
        if (rule == Rule.WITH_REPLACEMENT) {
            return Sampling.withReplacement(n, fraction, randomness);
        }
        if (fraction == 1) {
            return Sampling.everyone(n);
        }
        return rule == Rule.FIXED
                ? Sampling.fixed(n, fraction, randomness)
                : Sampling.bernoulli(n, fraction, randomness);
    }

    private static Kind<Deadline> deadlines() {
        Kind<Long> duration = Kind.duration();
        return Kind.of(
                "none, auto, or " + duration.allowed(),
                value -> switch (String.valueOf(value.unwrapped())) {
                    case "none" -> Deadline.NONE;
                    case "auto" -> Deadline.AUTO;
                    default ->
                        Hocon.as(duration, value)
                                .filter(nanos -> nanos > 0)
                                .map(Deadline::new)
                                .orElse(null);
                },
                value -> value.equals(Deadline.NONE)
                        ? "none"
                        : value.equals(Deadline.AUTO) ? "auto" : duration.text(value.nanos()));
    }
}
