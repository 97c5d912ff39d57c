package laconic.script.process.doctor;

import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import laconic.script.process.child.MachineResources;
import laconic.script.process.doctor.Check.Verdict;
import laconic.store.TemporaryFolder;

/** The checks of {@code laconic doctor} that need no Python: Java, shared memory and free memory. */
public final class MachineChecks {

    /** Roughly the memory that this JVM and one PyTorch process need for the smallest model. */
    private static final long MEMORY_MIN = 1L << 30;

    private static final Path MEMINFO = Path.of("/proc/meminfo");

    private MachineChecks() {}

    public static List<Check> run() throws IOException {
        Path shared = TemporaryFolder.inMemory().getParent();
        return List.of(
                java(
                        System.getProperty("os.arch"),
                        ModuleFinder.ofSystem().find("jdk.incubator.vector").isPresent()),
                sharedMemory(shared, Files.getFileStore(shared).getUsableSpace()),
                memory(Files.isReadable(MEMINFO) ? Files.readAllLines(MEMINFO) : List.of(), MachineResources.MEMORY));
    }

    /** @param architecture as Java names it: a Mac has aarch64 or x86_64, and never amd64 */
    static Check java(String architecture, boolean hasVectorApi) {
        String found = Runtime.version() + ", " + Runtime.getRuntime().availableProcessors()
                + " processors, a heap of up to " + size(Runtime.getRuntime().maxMemory());
        if (!architecture.equals("amd64")) {
            return new Check(
                    "Java",
                    Verdict.NOTE,
                    found + ", but no vector kernels on " + architecture + ": Linux on amd64 compresses faster");
        }
        return hasVectorApi
                ? new Check("Java", Verdict.OK, found + ", with the vector kernels")
                : new Check("Java", Verdict.NOTE, found + ", but no Vector API: a full JDK compresses faster");
    }

    /** @param folder in which scripts and this JVM share vectors */
    static Check sharedMemory(Path folder, long free) {
        String found = size(free) + " free in " + folder;
        if (folder.equals(TemporaryFolder.MEMORY) && free >= TemporaryFolder.ROOM) {
            return new Check("shared memory", Verdict.OK, found);
        }
        return new Check(
                "shared memory",
                free < TemporaryFolder.ROOM ? Verdict.FAILED : Verdict.NOTE,
                found + ", because " + TemporaryFolder.MEMORY + " is absent or has less than "
                        + size(TemporaryFolder.ROOM) + ": give it more, in a container with --shm-size=8g");
    }

    /**
     * @param meminfo the lines of {@code /proc/meminfo}, which counts caches as available; empty on another system
     * @param total the machine's memory, or the container's limit
     */
    static Check memory(List<String> meminfo, long total) {
        long free = meminfo.stream()
                .filter(line -> line.startsWith("MemAvailable:"))
                .mapToLong(line -> Math.min(total, 1024 * Long.parseLong(line.replaceAll("\\D", ""))))
                .findFirst()
                .orElse(total);
        String found = (free == total ? "at most " : "") + size(free) + " free of " + size(total);
        String remedy = " or more: end other programs, or raise the container's limit";
        return free >= MEMORY_MIN
                ? new Check("memory", Verdict.OK, found)
                : new Check("memory", Verdict.FAILED, found + ", and a worker needs " + size(MEMORY_MIN) + remedy);
    }

    private static String size(long bytes) {
        return String.format(Locale.ROOT, "%.1f GiB", (double) bytes / (1L << 30));
    }
}
