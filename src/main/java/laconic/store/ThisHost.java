package laconic.store;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;

/** Names this host in files that several hosts may share. */
public final class ThisHost {

    private ThisHost() {}

    /** Java's own call also resolves the name, which fails or takes long without a name server. */
    public static String name() {
        try {
            String ofLinux = ofKernel("hostname");
            return ofLinux.isEmpty() ? InetAddress.getLocalHost().getHostName() : ofLinux;
        } catch (IOException e) {
            return "localhost";
        }
    }

    /** The name, a space, and the kernel's number for its boot. A replaced pod has its former name, but on another node. */
    static String identity() {
        return name() + " " + ofKernel("random/boot_id");
    }

    private static String ofKernel(String file) {
        try {
            return String.join("", Files.readAllLines(Path.of("/proc/sys/kernel", file)));
        } catch (IOException e) {
            return "";
        }
    }
}
