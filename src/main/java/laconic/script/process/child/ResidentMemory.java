package laconic.script.process.child;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Measures the resident memory of this JVM and the processes below it. That searches all processes, so it happens in the background. */
public final class ResidentMemory {

    private static final long EVERY_SECONDS = 5;

    private static volatile double bytes = Double.NaN;

    static {
        measureAfter(0);
    }

    private ResidentMemory() {}

    /** The newest measurement. It is NaN at first, and without Linux's {@code /proc}. A shared page counts for each process. */
    public static double bytes() {
        return bytes;
    }

    private static void measureAfter(long seconds) {
        CompletableFuture.delayedExecutor(seconds, TimeUnit.SECONDS).execute(() -> {
            measureAfter(EVERY_SECONDS);
            bytes = Stream.concat(
                            Stream.of(ProcessHandle.current()),
                            ProcessHandle.current().descendants())
                    .flatMap(each -> MachineResources.lines(Path.of("/proc/" + each.pid() + "/status")))
                    .filter(line -> line.startsWith("VmRSS:"))
                    .mapToDouble(line -> 1024 * Double.parseDouble(line.replaceAll("\\D", "")))
                    .reduce(Double::sum)
                    .orElse(Double.NaN);
        });
    }
}
