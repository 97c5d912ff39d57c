package laconic.job.actor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import laconic.job.Ending;
import laconic.job.Failure;
import laconic.job.Host;
import laconic.job.StateMachine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class JobActorTest {

    /** Each event is an action on the host. */
    private interface Action extends Consumer<Host<Action>> {}

    private final JobSystem system = new JobSystem();
    private final List<String> seen = new ArrayList<>();
    private final CompletableFuture<List<String>> end = new CompletableFuture<>();

    @AfterEach
    void close() {
        system.close();
    }

    private static Function<Host<Action>, StateMachine<Action>> startingWith(Action first) {
        return host -> new StateMachine<>() {
            @Override
            public void start() {
                first.accept(host);
            }

            @Override
            public void on(Action event) {
                event.accept(host);
            }
        };
    }

    private static Action throwing(RuntimeException thrown) {
        return host -> {
            throw thrown;
        };
    }

    @Test
    void eventsAndStepsComeInTheirOrderAndNeverWithinAnother() {
        system.spawn("top", startingWith(host -> {
            host.tell(same -> seen.add("first event"));
            host.execute(() -> seen.add("step"));
            host.tell(same -> seen.add("second event"));
            host.execute(() -> end.complete(seen));
            seen.add("start");
        }));
        assertThat(system.await(end)).containsExactly("start", "first event", "step", "second event");
    }

    /**
     * The timers of one scheduler fire in the order of their times, so the other actor's timer shows that the first has fired. A fired timer
     * reaches the mailbox through the actor's own thread. So only a later timer is sure to come after it.
     */
    @Test
    void aCancelledTimerDoesNotRunEvenIfItHasFired() {
        Consumer<Action> clock = system.spawn("clock", startingWith(host -> {}));
        system.spawn("top", startingWith(host -> {
            Runnable cancel = host.after(Duration.ofMillis(1), () -> seen.add("cancelled"));
            host.after(Duration.ofMillis(1), () -> seen.add("kept"));
            host.after(Duration.ofDays(10_000), () -> seen.add("longer than Akka allows"));
            CompletableFuture<Void> fired = new CompletableFuture<>();
            clock.accept(other -> other.after(Duration.ofMillis(100), () -> fired.complete(null)));
            fired.join();
            cancel.run();
            host.after(Duration.ofMillis(1), () -> end.complete(seen));
        }));
        assertThat(system.await(end)).containsExactly("kept");
    }

    @Test
    void aChildsExceptionEndsItsChildrenAndReachesItsParent() {
        RuntimeException thrown = new IllegalStateException("broken");
        CompletableFuture<Consumer<Action>> grandchild = new CompletableFuture<>();
        CompletableFuture<Throwable> handled = new CompletableFuture<>();
        Action child = host -> {
            grandchild.complete(host.spawn("grandchild", startingWith(own -> {}), failure -> seen.add("child")));
            host.tell(throwing(thrown));
            host.tell(own -> seen.add("child"));
        };
        Consumer<Action> top =
                system.spawn("top", startingWith(host -> host.spawn("child", startingWith(child), handled::complete)));
        assertThat(system.await(handled)).isSameAs(thrown);

        grandchild.join().accept(host -> seen.add("grandchild"));
        // Akka frees a name only when that child and all its children have ended.
        top.accept(host -> host.spawn("child", startingWith(own -> end.complete(seen)), end::completeExceptionally));
        assertThat(system.await(end)).isEmpty();
    }

    @Test
    void aChildThatFailsAtItsStartReachesItsParent() {
        RuntimeException thrown = new IllegalStateException("broken");
        CompletableFuture<Throwable> handled = new CompletableFuture<>();
        system.spawn(
                "top", startingWith(host -> host.spawn("child", startingWith(throwing(thrown)), handled::complete)));
        assertThat(system.await(handled)).isSameAs(thrown);
    }

    @Test
    void aFailureAtTheTopEndsTheWaitWithItsSentence() {
        Failure failure = new Failure(Ending.badInput("the folder is missing"));
        system.spawn("top", startingWith(host -> {})).accept(throwing(failure));
        assertThatThrownBy(() -> system.await(end)).isSameAs(failure);
    }

    @Test
    void aFailureAtTheTopsStartEndsTheWait() {
        Failure failure = new Failure(Ending.badInput("the copy cannot be read"));
        assertThatThrownBy(() -> {
                    system.spawn("top", startingWith(throwing(failure)));
                    system.await(end);
                })
                .isSameAs(failure);
    }

    @Test
    void anyOtherExceptionAtTheTopIsAnInternalError() {
        system.spawn("top", startingWith(host -> {})).accept(throwing(new IllegalStateException("broken")));
        assertThatThrownBy(() -> system.await(end))
                .isInstanceOf(Failure.class)
                .hasMessage("internal error: java.lang.IllegalStateException: broken");
    }
}
