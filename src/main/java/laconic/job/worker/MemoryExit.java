package laconic.job.worker;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import laconic.process.ExitCodes;
import laconic.script.process.child.MemoryKills;

/** Ends the command of a machine whose script lacks memory. The machine leaves as at a signal, so a leader hands over first. */
final class MemoryExit {

    private static final AtomicBoolean HAS_BEGUN = new AtomicBoolean();

    private MemoryExit() {}

    static void install(Consumer<String> notices, Consumer<String> leader) {
        MemoryKills.onShortage(sentence -> {
            if (!HAS_BEGUN.getAndSet(true)) {
                notices.accept("laconic: " + sentence);
                Thread.ofPlatform().name("laconic-exit").start(() -> {
                    leader.accept(sentence);
                    System.exit(ExitCodes.BAD_INPUT);
                });
            }
        });
    }
}
