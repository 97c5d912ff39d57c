package laconic.network.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import laconic.network.socket.Threads;
import org.junit.jupiter.api.Test;

class PumpTest {

    private final Threads threads = new Threads("test");
    private final Semaphore begun = new Semaphore(0);
    private final Semaphore mayEnd = new Semaphore(0);

    @Test
    void aWakeDuringTheWorkIsFollowedByARunOnTheSameThread() throws InterruptedException {
        Set<Thread> used = ConcurrentHashMap.newKeySet();
        Pump pump = new Pump(threads, () -> {
            used.add(Thread.currentThread());
            begun.release();
            mayEnd.acquire();
        });
        pump.start();
        begun.acquire();

        pump.wake();
        mayEnd.release();
        begun.acquire();

        assertThat(used).hasSize(1);
        threads.end("over");
    }

    @Test
    void aFailureEndsTheThreadsAndInterruptsTheirOtherWork() throws InterruptedException {
        new Pump(threads, () -> {
                    try {
                        begun.release();
                        mayEnd.acquire();
                    } finally {
                        begun.release();
                    }
                })
                .start();
        begun.acquire();

        new Pump(threads, () -> {
                    throw new IOException("broken");
                })
                .start();

        begun.acquire();
        assertThat(threads.ended()).isCompletedWithValue("broken");
    }

    @Test
    void idleWorkGetsOneHeartbeatAfterTheOther() throws InterruptedException {
        Pump pump = new Pump(threads, begun::release);
        pump.start();

        pump.whenIdle(1, pump::wake);

        begun.acquire(4);
        threads.end("over");
    }
}
