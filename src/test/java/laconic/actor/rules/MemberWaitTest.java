package laconic.actor.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that a run's wait for members is announced and has an end. */
class MemberWaitTest {

    private static final ZonedDateTime NOON = ZonedDateTime.of(2026, 1, 1, 12, 0, 0, 0, ZoneId.of("UTC"));

    private final List<String> notices = new ArrayList<>();
    private final MemberWait wait = new MemberWait(Duration.ofMinutes(10), notices::add);

    private String at(int seconds, String missing) {
        return wait.update(missing, Duration.ofSeconds(seconds).toNanos(), NOON.plusSeconds(seconds));
    }

    @Test
    void aMemberThatIsNotEnoughDoesNotLengthenTheWait() {
        assertThat(at(0, null)).isNull();
        assertThat(at(30, "b, c")).isNull();
        assertThat(at(35, "b, c")).isNull();
        assertThat(at(629, "c")).isNull();
        assertThat(at(630, "c")).isEqualTo("it has too few workers, and has waited 600 s for c");
        assertThat(notices).hasSize(2).allMatch(each -> each.contains("until 12:10:30 UTC"));
    }

    @Test
    void aContinuedRunWaitsWithoutAComplaint() {
        MemberWait continued = MemberWait.beforeContinuing(Duration.ofMinutes(20), notices::add);
        continued.update("a member", 0, NOON);
        continued.update("a member", Duration.ofSeconds(5).toNanos(), NOON.plusSeconds(5));

        assertThat(notices)
                .containsExactly(
                        "to continue, the run waits until 12:20:00 UTC (LACONIC_MEMBERS_TIMEOUT) for a member");
    }

    @Test
    void eachWaitHasItsOwnTime() {
        at(0, "b");
        at(5, "b");
        assertThat(at(599, null)).isNull();
        assertThat(at(700, "b")).isNull();
        assertThat(at(1299, "b")).isNull();
        assertThat(at(1300, "b")).isNotNull();
        assertThat(notices).contains("the run has enough workers again");
    }

    @Test
    void aWaitOfAMomentIsNotAnnounced() {
        at(0, "b");
        at(2, "b");
        at(3, null);

        assertThat(notices).isEmpty();
    }
}
