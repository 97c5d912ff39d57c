package laconic.node.server;

/** The participation that most tests use. */
public final class Participations {

    private Participations() {}

    /** All workers in every round, without a deadline. */
    public static Participation full(int n) {
        return new Participation(Sampling.everyone(n), 0.5, Participation.Deadline.NONE);
    }
}
