package laconic.process;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import com.sun.management.VMOption;
import java.lang.management.ManagementFactory;
import java.util.Set;

/** This machine, or its container. */
public final class MachineResources {

    /** In bytes. What is free at the moment would make runs differ. */
    public static final long MEMORY =
            ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getTotalMemorySize();

    private MachineResources() {}

    /**
     * Has the garbage collector keep the heap near what is in use. By default it keeps 40 to 70 % free, and lets garbage fill that. For a
     * large model these are gigabytes that the scripts lack. Options that the user has given stay.
     *
     * @param transientShare of the heap that each round allocates and frees. That stays reserved, because new memory is slow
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
