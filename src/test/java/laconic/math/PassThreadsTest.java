package laconic.math;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how many threads the passes get, and what a pass may rely on. */
class PassThreadsTest {

    private static final int LONG = 4 * ParallelPasses.LENGTH;

    private static <E extends Exception> void eachPart(int threads, int parts, ParallelPasses.Part<E> part) throws E {
        PassThreads.using(threads, () -> {
            ParallelPasses.eachPart(parts, LONG, part);
            return null;
        });
    }

    @ParameterizedTest
    @CsvSource({"1, 0, 1", "2, 0, 2", "64, 0, 32", "1, 1, 1", "2, 1, 1", "4, 1, 3", "8, 1, 6", "16, 1, 12", "64, 1, 32"
    })
    void aScriptKeepsItsCores(int cores, int ofScript, int threads) {
        assertThat(PassThreads.countFor(cores, ofScript)).isEqualTo(threads);
    }

    /** Sixteen pieces can meet only if the threads without a part help within the two parts. */
    @Test
    void allThreadsWorkWithinFewParts() throws Exception {
        CyclicBarrier all = new CyclicBarrier(16);
        eachPart(16, 2, _ -> ParallelPasses.eachPart(8, LONG, _ -> all.await()));
    }

    @Test
    void theFailureIsThatOfTheFirstPartAlthoughALaterOneFailsSooner() {
        CountDownLatch laterHasFailed = new CountDownLatch(1);
        IOException first = new IOException("first");
        assertThatThrownBy(() -> eachPart(2, 3, part -> {
                    switch (part) {
                        case 0 -> laterHasFailed.await();
                        case 1 -> throw new IllegalStateException("later");
                        default -> laterHasFailed.countDown();
                    }
                    if (part == 0) {
                        throw first;
                    }
                }))
                .isSameAs(first);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 64})
    void aFailureLeavesTheSameStateWithAnyThreads(int threads) {
        int[] runs = new int[100];
        assertThatThrownBy(() -> eachPart(threads, runs.length, part -> {
                    runs[part]++;
                    if (part % 10 == 7) {
                        throw new OutOfMemoryError("part " + part);
                    }
                }))
                .hasMessage("part 7");
        assertThat(runs).containsOnly(1);
    }

    @Test
    void aPartKeepsItsThreadsArraysAcrossItsPassesAndNoThreadIsAdded() {
        ThreadLocal<Integer> owner = new ThreadLocal<>();
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        AtomicInteger covered = new AtomicInteger();
        eachPart(5, 500, part -> {
            owner.set(part);
            ParallelPasses.each(LONG + 1, (from, to) -> {
                threads.add(Thread.currentThread());
                covered.addAndGet(to - from);
                Thread.yield();
            });
            assertThat(owner.get()).isEqualTo(part);
        });
        assertThat(covered).hasValue(500 * (LONG + 1));
        assertThat(threads).hasSizeLessThanOrEqualTo(5);
    }

    @Test
    void anInterruptedCallerStillWaitsForAllParts() {
        int[] runs = new int[100];
        Thread.currentThread().interrupt();
        ParallelPasses.eachPart(runs.length, LONG, part -> runs[part]++);
        assertThat(Thread.interrupted()).isTrue();
        assertThat(runs).containsOnly(1);
    }
}
