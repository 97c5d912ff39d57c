package laconic.research.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.function.BooleanSupplier;
import laconic.network.connection.Access;
import laconic.process.Timeouts;

/**
 * The benchmark {@code bench machines}: what a run costs its first machine, with one open port and with all. Each case runs a
 * {@link MachinesJob} on the loopback, in the two processes {@link FirstMachine} and {@link OtherMachines}.
 */
public record MachinesBench(int dimension, double roundSeconds, boolean json, PrintStream out) {

    public static final int MACHINES_MAX = 64;

    private static final long POLL_MILLIS = 20;
    private static final String TABLE = "%8s %10s %12s %7s %12s %12s %8s %12s %8s %8s %7s %6s%n";
    private static final String JSON =
            "{\"machines\":%s,\"open_ports\":%s,\"start_cpu_s\":%s,\"turn_s\":%s,\"turn_cpu_ms\":%s,"
                    + "\"compiler_ms\":%s,\"sent_mb\":%s,\"received_mb\":%s,\"threads\":%s,\"heap_mb\":%s,\"killed\":%s,\"go_on\":%s}%n";

    public void run(List<Integer> counts) throws IOException, InterruptedException {
        if (!json) {
            out.printf(
                    TABLE,
                    "machines",
                    "open ports",
                    "start cpu s",
                    "sync s",
                    "sync cpu ms",
                    "compiler ms",
                    "sent MB",
                    "received MB",
                    "threads",
                    "heap MB",
                    "killed",
                    "go on");
        }
        for (boolean allListen : new boolean[] {false, true}) {
            for (int machines : counts) {
                run(machines, allListen);
            }
        }
    }

    void run(int machines, boolean allListen) throws IOException, InterruptedException {
        ProcessBuilder builder =
                Children.java(FirstMachine.class, "" + machines, "" + allListen, "" + dimension, "" + roundSeconds);
        // A compiler's thread that ends would take its time along.
        builder.command()
                .addAll(1, List.of("-XX:-UseDynamicNumberOfCompilerThreads", "-D" + Access.LOOPBACK_ONLY + "=true"));
        // All machines share this computer's processor.
        builder.environment().putIfAbsent(Timeouts.VARIABLE, "connect = 2m, handshake = 2m, heartbeat = 2m");
        Process first = builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
        String figures = Children.await(first, "the first machine", Children.PATIENCE, first.inputReader()::readLine);
        if (figures != null) {
            String row = machines + " " + (allListen ? machines : 1) + " " + figures;
            out.printf(json ? JSON : TABLE, (Object[]) row.split(" "));
        }
        if (first.waitFor() != 0) {
            throw new IOException("the run of " + machines + " machines has failed");
        }
    }

    /** For a child process, whose nodes would else run for ever. */
    static void endWithParentOrFailure() {
        ProcessHandle.current().parent().ifPresent(parent -> parent.onExit().thenRun(() -> System.exit(1)));
        Thread.setDefaultUncaughtExceptionHandler((thread, e) -> {
            e.printStackTrace();
            System.exit(1);
        });
    }

    static void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            Thread.sleep(POLL_MILLIS);
        }
    }
}
