package laconic.job;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import laconic.node.Plan;
import org.junit.jupiter.api.Test;

class StepsTest {
    private final ManualHost<Void> host = new ManualHost<>();
    private final Steps steps = new Steps(host);
    private final CompletableFuture<String> work = new CompletableFuture<>();

    @Test
    void aResultComesAsAStepAndEndsItsTimeOut() {
        CompletableFuture<String> result = steps.call("write", ofSeconds(5), work);
        work.complete("written");
        assertThat(result).isNotDone();
        host.settle();
        assertThat(result).isCompletedWithValue("written");
        assertThat(host.hasTimers()).isFalse();
    }

    @Test
    void aTimeOutNamesItsTaskAndALateResultChangesNothing() {
        CompletableFuture<String> result = steps.call("store its votes", ofSeconds(5), work);
        host.pass(ofSeconds(5).minusNanos(1));
        assertThat(result).isNotDone();
        host.pass(ofSeconds(1));
        work.complete("late");
        host.settle();
        assertThatThrownBy(() -> result.getNow(null))
                .cause()
                .isInstanceOf(Steps.TimedOut.class)
                .hasMessage("this machine could not store its votes within 5 s");
    }

    @Test
    void aTransferLastsAsLongAsItMoves() {
        AtomicLong bytes = new AtomicLong();
        CompletableFuture<String> result = steps.transfer("send", ofSeconds(5), bytes::get, work);
        for (int i = 0; i < 10; i++) {
            bytes.incrementAndGet();
            host.pass(ofSeconds(5));
        }
        assertThat(result).isNotDone();
        host.pass(ofSeconds(5));
        assertThatThrownBy(() -> result.getNow(null)).hasCauseInstanceOf(Steps.TimedOut.class);
    }

    /** 28 GB of model and 56 GB of moments take 420 s at 200 MB/s, and as long again for their checksums. */
    @Test
    void aLongCallOutlastsAnotherMachinesCheckpointAndAnyWorkThatMovesHere() {
        host.modelTime = Duration.ofNanos(Plan.nanosFor(7_000_000_000L));
        CompletableFuture<String> result = steps.longCall("stop", ofMinutes(10), work);
        CompletableFuture<Boolean> ended = steps.untilAfterLongCalls(() -> false, 1, ofMinutes(10));
        host.pass(ofSeconds(2 * 840));
        assertThat(result).isNotDone();
        for (int i = 0; i < 6; i++) {
            host.progress++;
            host.pass(ofMinutes(30));
        }
        assertThat(List.of(result, ended)).noneMatch(CompletableFuture::isDone);
        host.pass(ofMinutes(100));
        assertThatThrownBy(() -> result.getNow(null)).hasCauseInstanceOf(Steps.TimedOut.class);
        assertThat(ended).isCompletedWithValue(false);
    }

    @Test
    void aConditionIsAwaitedUntilItsTimeOut() {
        CompletableFuture<Boolean> met = steps.until(work::isDone, ofSeconds(5));
        CompletableFuture<Boolean> missed = steps.until(() -> false, ofSeconds(5));
        host.pass(ofSeconds(3));
        assertThat(met).isNotDone();
        work.complete("");
        host.pass(ofSeconds(1));
        assertThat(met).isCompletedWithValue(true);
        assertThat(missed).isNotDone();
        host.pass(ofSeconds(1));
        assertThat(missed).isCompletedWithValue(false);
    }

    @Test
    void nothingCompletesAfterACancel() {
        List<Long> ticks = new ArrayList<>();
        steps.every(ofSeconds(1), () -> ticks.add(host.now()));
        List<CompletableFuture<?>> waits = List.of(
                steps.watch(work),
                steps.call("write", ofSeconds(5), new CompletableFuture<>()),
                steps.pause(ofSeconds(5)),
                steps.until(work::isDone, ofSeconds(5)));
        host.pass(ofSeconds(2));
        work.complete("in the mailbox already");
        steps.cancel();
        host.pass(ofSeconds(60));
        assertThat(waits).noneMatch(CompletableFuture::isDone);
        assertThat(ticks).hasSize(2);
        assertThat(host.hasTimers()).isFalse();
    }

    @Test
    void onlyAFailureThatNoChainHandlesEndsTheStateMachine() {
        Failure full = new Failure(Ending.unfinished("the disk is full"));
        List<Failure> handled = new ArrayList<>();
        steps.then(steps.watch(work).thenApply(String::length), length -> {}, handled::add);
        work.completeExceptionally(full);
        host.settle();
        assertThat(handled).containsExactly(full);

        steps.supervise(steps.watch(work).thenApply(String::length));
        assertThatThrownBy(host::settle).cause().isSameAs(full);
    }
}
