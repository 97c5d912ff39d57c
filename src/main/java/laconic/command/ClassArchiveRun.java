package laconic.command;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PipedReader;
import java.io.PipedWriter;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import laconic.network.connection.Access;
import laconic.report.terminal.TerminalLog;

/**
 * Loads the classes that a member needs, so that the launcher can put them into an archive. For that, two machines train a few rounds by
 * token, within this JVM and on the loopback. Call it in an empty folder, with only the jar on the class path.
 */
public final class ClassArchiveRun {

    private static final int TIMEOUT_MINUTES = 10;
    private static final int PRINTED_MAX = 1 << 20;

    private ClassArchiveRun() {}

    public static void main(String[] arguments) throws IOException, ClassNotFoundException {
        CompletableFuture.delayedExecutor(TIMEOUT_MINUTES, TimeUnit.MINUTES)
                .execute(() -> Runtime.getRuntime().halt(1));
        System.setProperty(Access.LOOPBACK_ONLY, "true");
        PrintWriter err = new PrintWriter(System.err, true);
        TerminalLog.install(err);
        loadClassesOfScripts();

        PipedReader printed = new PipedReader(PRINTED_MAX);
        PrintWriter out = new PrintWriter(new PipedWriter(printed), true);
        String[] invite = {"join", "--invite", freeAddress(), "--members", "2", "--set", "stop.rounds=3", "quickstart"};
        new Thread(() -> System.exit(Main.execute(out, err, invite)), "first-machine").start();
        String token = new BufferedReader(printed)
                .lines()
                .filter(line -> line.contains("LACONIC_TOKEN="))
                .findFirst()
                .orElseThrow()
                .replaceFirst(".*LACONIC_TOKEN=(\\S+).*", "$1");
        Main.execute(err, err, "join", "--token", token, "quickstart");
    }

    private static String freeAddress() throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return "127.0.0.1:" + free.getLocalPort();
        }
    }

    /** This run has no script, because this machine may have no Python. */
    private static void loadClassesOfScripts() throws IOException, ClassNotFoundException {
        try (ZipFile jar = new ZipFile(System.getProperty("java.class.path"))) {
            for (String file : jar.stream().map(ZipEntry::getName).toList()) {
                if (file.matches("laconic/(script|node|method|compress|store|experiment/trial)/.*\\.class")) {
                    String name = file.replace(".class", "").replace('/', '.');
                    Class.forName(name, false, ClassArchiveRun.class.getClassLoader());
                }
            }
        }
    }
}
