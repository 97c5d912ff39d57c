package laconic.store;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Keeps a large file out of the operating system's cache while it is written. Else a checkpoint would displace the initial model, which
 * every round reads, and the disk would begin its work only at the end.
 */
@SuppressWarnings("restricted") // Java has no call for this advice.
final class PageCache {

    private static final int READ_ONLY = 0;
    private static final int DONT_NEED = 4;

    /** Empty on macOS. */
    private static final Optional<MethodHandle> ADVISE =
            function("posix_fadvise", JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT);

    private static final MethodHandle OPEN = function("open", ADDRESS, JAVA_INT).orElseThrow();
    private static final MethodHandle CLOSE = function("close", JAVA_INT).orElseThrow();

    private PageCache() {}

    private static Optional<MethodHandle> function(String name, MemoryLayout... arguments) {
        Linker linker = Linker.nativeLinker();
        return linker.defaultLookup()
                .find(name)
                .map(address -> linker.downcallHandle(address, FunctionDescriptor.of(JAVA_INT, arguments)));
    }

    /**
     * Has the disk begin on the file's new bytes, and frees the pages that the disk has. It does nothing if the file is gone. This process
     * must have no lock on the file, because the call would release that lock.
     */
    static void release(Path file) {
        if (ADVISE.isEmpty()) {
            return;
        }
        try (Arena arena = Arena.ofConfined()) {
            int descriptor = (int) OPEN.invokeExact(arena.allocateFrom(file.toString()), READ_ONLY);
            if (descriptor >= 0) {
                int _ = (int) ADVISE.get().invokeExact(descriptor, 0L, 0L, DONT_NEED);
                int _ = (int) CLOSE.invokeExact(descriptor);
            }
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new AssertionError("a C function throws nothing", e);
        }
    }
}
