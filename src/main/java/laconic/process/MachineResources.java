package laconic.process;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import com.sun.management.VMOption;
import java.lang.management.ManagementFactory;
import java.util.Set;

/** Reports the total memory of this machine or container, and tunes the garbage collector to leave memory for the scripts. */
public final class MachineResources {

    /** Total memory in bytes. Using the free memory would make runs differ. */
    public static final long MEMORY =
            ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getTotalMemorySize();

    private MachineResources() {}

    /**
     * Makes the garbage collector shrink the heap to near what is in use. By default 40 to 70 % stay free and fill with garbage. For a
     * large model these are gigabytes that the scripts lack. The user's JVM options take precedence.
     *
     * @param transientShare the share of the heap that each round allocates and frees. It stays reserved, because new memory is slow
     * @param busy whether scripts train while this JVM waits, so that a collection takes their processor time
     */
    public static void keepHeapSmall(double transientShare, boolean busy) {
        HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        set(jvm, "MinHeapFreeRatio", 2);
        set(jvm, "MaxHeapFreeRatio", 2 + Math.round(Math.min(68, 100 * transientShare)));
        set(jvm, "G1PeriodicGCInterval", busy ? 10_000 : 500);
    }

    private static void set(HotSpotDiagnosticMXBean jvm, String option, long value) {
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
