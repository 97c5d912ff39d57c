package laconic.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class WorkTest {

    /** Other tests have work, too. */
    private static List<String> awaited() {
        return Work.awaited().stream()
                .filter(each -> each.name().startsWith("test "))
                .map(each -> each.name() + " " + each.done() + "/" + each.total())
                .toList();
    }

    @Test
    void workIsKnownUntilItsTaskEndsOrFails() {
        CompletableFuture<Void> stop = Work.during("test stop", new CompletableFuture<>());
        try (Work write = Work.begin("test write", Work.Kind.ASIDE, 28_000_000_000L)) {
            write.add(3_000_000_000L);
            write.add(2_000_000_000L);
            assertThat(awaited()).containsExactly("test stop 0/0", "test write 5000000000/28000000000");
        }
        stop.completeExceptionally(new IllegalStateException());
        assertThat(awaited()).isEmpty();
    }

    @Test
    void aTimeOutComesOnlyWhenTheWorkHasStoppedMoving() {
        AtomicLong looks = new AtomicLong();
        CompletableFuture<String> result = new CompletableFuture<>();
        Work.expire(result, Duration.ofMillis(1), "late", () -> Math.min(10, looks.incrementAndGet()));
        assertThat(result.join()).isEqualTo("late");
        assertThat(looks).hasValue(12); // Two looks in each of five times with progress, and in one without.
    }
}
