package laconic.math;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;

/**
 * Loads the kernels that use Java's Vector API, when the first long vector needs them. Where they would be slow, the portable kernels take
 * their place: without an instruction of the C2 compiler, a vector operation takes a hundred times as long.
 */
final class Simd {

    /** SIMD kernels are fast only once they are compiled, so shorter vectors do not use them. */
    static final int LENGTH_MIN = ParallelPasses.LENGTH;

    /**
     * amd64 is the only platform where they were measured. The kernels need vectors of at least 32 bytes. Some virtual machines have AVX2,
     * but get only 16 bytes from HotSpot.
     */
    private static final boolean IS_FAST = System.getProperty("os.arch").equals("amd64")
            && loadsVectorModule()
            && option("UseAVX").matches("[2-9]")
            && option("MaxVectorSize").matches("32|64")
            && option("TieredStopAtLevel").equals("4");

    static final Kernels KERNELS = wide(Kernels.class, Kernels.PLAIN);
    static final SignKernels SIGNS = wide(SignKernels.class, SignKernels.PLAIN);
    static final ProductKernels PRODUCTS = wide(ProductKernels.class, ProductKernels.PLAIN);
    static final FloatSignKernels FLOAT_SIGNS = wide(FloatSignKernels.class, FloatSignKernels.PLAIN);
    static final FloatProductKernels FLOAT_PRODUCTS =
            IS_FAST && option("UseFMA").equals("true")
                    ? wide(FloatProductKernels.class, FloatProductKernels.PLAIN)
                    : FloatProductKernels.PLAIN;

    private Simd() {}

    /** Loaded by name, because the other classes are compiled without the incubating module. */
    private static <K> K wide(Class<K> kind, K plain) {
        String name = "laconic.math.Wide" + kind.getSimpleName();
        try {
            return IS_FAST
                    ? kind.cast(Class.forName(name).getDeclaredConstructor().newInstance())
                    : plain;
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(name, e);
        }
    }

    /** Empty if this JVM has no such option. */
    private static String option(String name) {
        try {
            HotSpotDiagnosticMXBean options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            return options == null ? "" : options.getVMOption(name).getValue();
        } catch (IllegalArgumentException e) {
            return "";
        }
    }

    /**
     * With {@code --add-modules} the JVM warns of an incubating module at its start, and no option turns that off. So the module is loaded
     * as the JVM loads one for an agent. A layer of our own would not do: C2 inlines the vector classes only from the boot loader.
     */
    private static boolean loadsVectorModule() {
        String name = "jdk.incubator.vector";
        try {
            Class.forName("jdk.internal.module.Modules")
                    .getMethod("loadModule", String.class)
                    .invoke(null, name);
            return true;
        } catch (ReflectiveOperationException e) {
            // The launcher has not exported that class, or the JDK lacks the module.
            return ModuleLayer.boot().findModule(name).isPresent();
        }
    }
}
