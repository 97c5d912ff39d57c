package laconic.job;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import laconic.process.Timeouts;

/** What the tests of single state machines share. */
public final class Jobs {

    /** So long a test waits for what must come. */
    public static final Duration PATIENCE = Duration.ofMinutes(2);

    private Jobs() {}

    /** A job with an election, of so many machines that train. */
    public static Job elected(String machine, int members, List<String> addresses) {
        return new Job(
                machine,
                true,
                new MemberRange(members, members),
                addresses,
                false,
                false,
                Optional.empty(),
                new Job.Waits(PATIENCE, PATIENCE, Duration.ofHours(1)),
                Timeouts.current());
    }

    /** A terminal that gives its notices and its errors to one receiver. */
    public static Terminal terminal(Consumer<String> lines) {
        return new Terminal() {
            @Override
            public void notice(String sentence) {
                lines.accept(sentence);
            }

            @Override
            public void error(Failure failure) {
                lines.accept(failure.getMessage());
            }
        };
    }
}
