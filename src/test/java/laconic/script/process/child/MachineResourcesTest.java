package laconic.script.process.child;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import laconic.ChildProcess;
import org.junit.jupiter.api.Test;

/** Tests the heap's settings in a JVM of their own, because they hold for a whole JVM. */
class MachineResourcesTest {

    private static String freePercent() {
        HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        return jvm.getVMOption("MinHeapFreeRatio").getValue() + " to "
                + jvm.getVMOption("MaxHeapFreeRatio").getValue() + "\n";
    }

    public static void main(String[] arguments) {
        System.out.print(MachineResources.withGrowingHeap(MachineResourcesTest::freePercent));
        MachineResources.keepHeapSmall(0.1, true);
        System.out.print(MachineResources.withGrowingHeap(MachineResourcesTest::freePercent));
        System.out.print(freePercent());
    }

    @Test
    void aSmallHeapMayGrowOnlyDuringTheAllocation() throws Exception {
        ChildProcess ran = ChildProcess.run(new ProcessBuilder(
                ChildProcess.java(),
                "-cp",
                System.getProperty("java.class.path"),
                getClass().getName()));

        assertThat(ran.stdout().lines()).containsExactly("40 to 70", "55 to 100", "2 to 12");
    }
}
