package laconic.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a notice shortens the waits after a signal. */
class NoticeTest {

    private static final long SECOND = 1_000_000_000;

    private final AtomicLong now = new AtomicLong(-3 * SECOND);

    @Test
    void waitsEndAtTheirPartOfTheTimeSinceTheFirstSignal() {
        Notice notice = new Notice("15s", now::get);
        assertThat(notice.limit(Notice.Wait.LAST_STEPS, 20 * SECOND)).isEqualTo(20 * SECOND);
        notice.begin();
        now.addAndGet(2 * SECOND);
        notice.begin();
        assertThat(notice.limit(Notice.Wait.LAST_STEPS, 20 * SECOND)).isEqualTo(4 * SECOND);
        assertThat(notice.limit(Notice.Wait.LAST_STEPS, SECOND)).isEqualTo(SECOND);

        now.addAndGet(12 * SECOND);
        CompletableFuture<String> write = new CompletableFuture<>();
        assertThat(notice.await(Notice.Wait.OWN_WORKER, write, "late")).isEqualTo("late");
        assertThat(write).isNotDone();
    }

    @Test
    void anUnknownNoticeShortensNothing() {
        Notice notice = new Notice("", now::get);
        notice.begin();
        assertThat(notice.limit(Notice.Wait.HANDOVER, 60 * SECOND)).isEqualTo(60 * SECOND);
    }

    @ParameterizedTest
    @ValueSource(strings = {"15", "soon", "-1s", "2d"})
    void aMistakeIsRefused(String text) {
        assertThatThrownBy(() -> new Notice(text, now::get)).hasMessageStartingWith("LACONIC_NOTICE is " + text + ";");
    }
}
