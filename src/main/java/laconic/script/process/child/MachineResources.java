package laconic.script.process.child;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import com.sun.management.VMOption;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Reports the total memory of this machine or container, and tunes the garbage collector to leave memory for the scripts. */
public final class MachineResources {

    private static final Path MEMBERSHIP = Path.of("/proc/self/cgroup");
    private static final Path GROUPS = Path.of("/sys/fs/cgroup");

    /** Total memory in bytes. Using the free memory would make runs differ. */
    public static final long MEMORY = Math.min(
            ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getTotalMemorySize(),
            groupLimit(MEMBERSHIP, GROUPS));

    private static final long FREE_PERCENT_MIN = 2;

    /** The launcher lets a collection begin when the heap is 60 % full. With so much free, the used part first grows by a third. */
    private static final long FREE_PERCENT_GROWING = 55;

    /** With so much free, a collection begins when the used part has grown by 3 %. Free heap that is never used takes no memory. */
    private static final long FREE_PERCENT_STEADY = 42;

    private static final long GARBAGE_BYTES = 64 << 20;
    private static final long GARBAGE_CHECK_SECONDS = 20;
    private static final AtomicBoolean IS_STEADY = new AtomicBoolean();

    /** The limit that {@link #keepHeapSmall} has set; 0 for none. */
    private static volatile long freePercentMax;

    private MachineResources() {}

    /** The lowest limit of this process's control group and its parents. Some releases of Java miss it (JDK-8322420, JDK-8349988). */
    static long groupLimit(Path membership, Path root) {
        return groupLines(membership, root, "memory.max", "memory.limit_in_bytes")
                .filter(limit -> limit.matches("\\d{1,18}"))
                .mapToLong(Long::parseLong)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** How many processes the kernel has killed for lack of memory: in the nearest control group that counts them, or on the machine. */
    static long memoryKills() {
        return memoryKills(MEMBERSHIP, GROUPS, Path.of("/proc/vmstat"));
    }

    static long memoryKills(Path membership, Path root, Path ofMachine) {
        return Stream.concat(groupLines(membership, root, "memory.events", "memory.oom_control"), lines(ofMachine))
                .filter(line -> line.matches("oom_kill \\d{1,18}"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .findFirst()
                .orElse(0);
    }

    /** The lines of a file of this process's control group, and then of its parents. The file has two names, in cgroup v2 and v1. */
    private static Stream<String> groupLines(Path membership, Path root, String inV2, String inV1) {
        return lines(membership)
                .map(line -> line.split(":/?", 3))
                .filter(fields -> fields.length == 3 && (fields[1].isEmpty() || fields[1].equals("memory")))
                .flatMap(fields -> Stream.iterate(
                        root.resolve(fields[1]).resolve(fields[2]), group -> group.startsWith(root), Path::getParent))
                .flatMap(group -> Stream.of(inV2, inV1).flatMap(name -> lines(group.resolve(name))));
    }

    static Stream<String> lines(Path file) {
        try {
            return Files.readAllLines(file).stream();
        } catch (IOException e) {
            return Stream.empty();
        }
    }

    /**
     * Makes the garbage collector shrink the heap to near what is in use. By default 40 to 70 % stay free and fill with garbage. For a
     * large model these are gigabytes that the scripts lack. The user's JVM options take precedence.
     *
     * @param transientShare the share of the heap that each round allocates and frees. It stays reserved, because new memory is slow
     * @param busy whether scripts train while this JVM waits, so that a collection takes their processor time
     */
    public static void keepHeapSmall(double transientShare, boolean busy) {
        freePercentMax = FREE_PERCENT_MIN + Math.round(Math.min(68, 100 * transientShare));
        keepFree(FREE_PERCENT_MIN, freePercentMax);
        set("G1PeriodicGCInterval", busy ? 10_000 : 500);
    }

    /**
     * Takes the place of {@link #keepHeapSmall} if rounds leave almost no garbage. G1 would either search such a heap all the time, or let
     * garbage grow by a share of the model. A rare full collection is cheaper, because it moves no large array.
     *
     * <p>The heap gets its free part only when the model has arrived. New objects lie at the heap's end, so each earlier end beyond the
     * model would keep their pages.
     */
    public static void keepHeapSteady() {
        freePercentMax = 0;
        keepFree(FREE_PERCENT_MIN, FREE_PERCENT_STEADY + 1);
        if (!IS_STEADY.getAndSet(true)) {
            ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(pool -> pool.getName().equals("G1 Old Gen"))
                    .forEach(old -> collectIfGrown(old, 0));
        }
    }

    private static void collectIfGrown(MemoryPoolMXBean old, long liveBytes) {
        CompletableFuture.delayedExecutor(GARBAGE_CHECK_SECONDS, TimeUnit.SECONDS)
                .execute(() -> {
                    boolean hasGrown = freePercentMax == 0 && old.getUsage().getUsed() > liveBytes + GARBAGE_BYTES;
                    if (hasGrown) {
                        System.gc();
                    }
                    long live = Math.min(old.getUsage().getUsed(), hasGrown ? Long.MAX_VALUE : liveBytes);
                    if (freePercentMax == 0) {
                        boolean awaitsModel = live == 0 || live > liveBytes + GARBAGE_BYTES;
                        keepFree(awaitsModel ? FREE_PERCENT_MIN : FREE_PERCENT_STEADY, FREE_PERCENT_STEADY + 1);
                    }
                    collectIfGrown(old, live);
                });
    }

    /** Suspends {@link #keepHeapSmall} while lasting vectors are allocated. In a nearly full heap each vector would start a collection. */
    public static <T> T withGrowingHeap(Supplier<T> allocation) {
        if (freePercentMax == 0) {
            return allocation.get();
        }
        keepFree(FREE_PERCENT_GROWING, 100);
        try {
            return allocation.get();
        } finally {
            keepFree(FREE_PERCENT_MIN, freePercentMax);
        }
    }

    private static synchronized void keepFree(long minPercent, long maxPercent) {
        set("MinHeapFreeRatio", 0); // The JVM refuses a maximum below the minimum.
        set("MaxHeapFreeRatio", maxPercent);
        set("MinHeapFreeRatio", minPercent);
    }

    private static void set(String option, long value) {
        HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        try {
            if (jvm != null
                    && Set.of(VMOption.Origin.DEFAULT, VMOption.Origin.MANAGEMENT)
                            .contains(jvm.getVMOption(option).getOrigin())) {
                jvm.setVMOption(option, Long.toString(value));
            }
        } catch (IllegalArgumentException e) {
            // This JVM has no such option, or the user's options contradict it.
        }
    }
}
