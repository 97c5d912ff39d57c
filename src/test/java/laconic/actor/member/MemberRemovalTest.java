package laconic.actor.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests which unreachable members are removed from the cluster, and when. Times are in seconds. */
class MemberRemovalTest {

    private final MemberRemoval.Unreachability<String> unreachability =
            new MemberRemoval.Unreachability<>(Duration.ofSeconds(3), Duration.ofSeconds(60));

    private List<String> overdue(int second, boolean served, String... silent) {
        return unreachability.overdue(Duration.ofSeconds(second).toNanos(), List.of(silent), Set.of("server"), served);
    }

    @Test
    void workersThatDieOneAfterTheOtherAreRemovedOneAfterTheOther() {
        assertThat(overdue(0, true, "a")).isEmpty();
        assertThat(overdue(2, true, "a", "b")).isEmpty();
        assertThat(overdue(4, true, "a", "b", "c")).containsExactly("a");
        assertThat(overdue(5, true, "b", "c")).containsExactly("b");
        assertThat(overdue(7, true, "c")).containsExactly("c");
    }

    @Test
    void whoSpeaksAgainIsNotRemovedForWhatWas() {
        assertThat(overdue(0, true, "a")).isEmpty();
        assertThat(overdue(2, true)).isEmpty();
        assertThat(overdue(4, true, "a")).isEmpty();
        assertThat(overdue(7, true, "a")).containsExactly("a");
    }

    @Test
    void workersWaitLongerForTheLastServerThanForEachOther() {
        assertThat(overdue(0, false, "server", "a")).isEmpty();
        assertThat(overdue(3, false, "server", "a")).containsExactly("a");
        assertThat(overdue(59, false, "server")).isEmpty();
        assertThat(overdue(60, false, "server")).containsExactly("server");
    }

    @Test
    void anotherServerDoesNotWaitForTheSilentOne() {
        assertThat(overdue(0, true, "server")).isEmpty();
        assertThat(overdue(3, true, "server")).containsExactly("server");
    }
}
