package laconic.research.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import laconic.network.ClusterException;
import laconic.network.auth.Invitation;
import laconic.network.routing.ServerEndpoint;

/** The measured process of {@link MachinesBench}: the server's endpoint, the hub and worker 0. It prints one line of figures. */
final class FirstMachine {

    /** What this process has used so far. */
    private record Usage(long nanos, long processorNanos, long compilerNanos, long sent, long received) {

        static Usage of(EndpointHost hub, EndpointHost worker) throws IOException {
            return new Usage(
                    System.nanoTime(),
                    CpuProfile.processorTime().toNanos(),
                    nanosOfCompilers(),
                    hub.sent() + worker.sent(),
                    hub.received() + worker.received());
        }

        double inTurn(Usage before, ToDoubleFunction<Usage> figure) {
            return (figure.applyAsDouble(this) - figure.applyAsDouble(before)) / MachinesJob.MEASURED_TURNS;
        }
    }

    private FirstMachine() {}

    public static void main(String[] arguments) throws IOException, InterruptedException, ClusterException {
        MachinesBench.endWithParentOrFailure();
        MachinesJob job = MachinesJob.of(arguments);
        Invitation invitation = Invitation.create();
        ServerEndpoint endpoint = new ServerEndpoint(invitation, 0, "");
        Process child = Children.java(OtherMachines.class, arguments)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        child.onExit().thenRun(() -> {
            if (child.exitValue() != 0) {
                System.exit(1);
            }
        });
        PrintStream others = new PrintStream(child.getOutputStream(), true, StandardCharsets.UTF_8);
        others.println(invitation.token("127.0.0.1:" + endpoint.port()).text());
        List<String> names = List.of(child.inputReader().readLine().split(" "));
        endpoint.measureLinks().join();
        EndpointHost hub = new EndpointHost(job.machines, endpoint, names);
        EndpointHost worker = new EndpointHost(0, endpoint, names);
        LightLoop loop = new LightLoop(job, 0, worker, endpoint::measuredLinks);
        others.println("start");
        hub.start(job.hub());
        worker.start(job.worker(0, loop));
        loop.at(1).join();
        Usage started = Usage.of(hub, worker);

        loop.at(job.firstMeasuredRound()).join();
        Usage before = Usage.of(hub, worker);
        loop.at(job.roundOfLoss()).join();
        Usage after = Usage.of(hub, worker);
        int threads = ManagementFactory.getThreadMXBean().getThreadCount();
        long heap = liveHeap();

        others.println("kill");
        MachinesBench.await(() -> endpoint.linkCount() == job.survivors() - 1);
        BitSet reachable = new BitSet();
        reachable.set(0, job.survivors());
        reachable.set(job.machines);
        hub.onPeers(reachable);
        int digest = loop.at(job.lastRound()).join().digest();
        others.println(digest);
        int goOn = Integer.parseInt(child.inputReader().readLine()) + (OtherMachines.goesOn(job, loop, digest) ? 1 : 0);
        child.waitFor();

        System.out.printf(
                Locale.ROOT,
                "%.1f %.1f %.0f %.0f %.2f %.2f %d %.0f %d %d%n",
                started.processorNanos / 1e9,
                after.inTurn(before, Usage::nanos) / 1e9,
                after.inTurn(before, each -> each.processorNanos - each.compilerNanos) / 1e6,
                after.inTurn(before, Usage::compilerNanos) / 1e6,
                after.inTurn(before, Usage::sent) / 1e6,
                after.inTurn(before, Usage::received) / 1e6,
                threads,
                heap / 1e6,
                job.machines - job.survivors(),
                goOn);
        System.exit(goOn == job.survivors() ? 0 : 1);
    }

    /** The bytes at the end of a collection. A moment later, each busy thread has reserved a buffer that counts as used. */
    private static long liveHeap() {
        System.gc();
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                .sum();
    }

    /** Java's own figure is wall time, so this asks Linux. Elsewhere it is 0. */
    private static long nanosOfCompilers() throws IOException {
        Path tasks = Path.of("/proc/self/task");
        try (Stream<Path> all = Files.exists(tasks) ? Files.list(tasks) : Stream.empty()) {
            return all.mapToLong(FirstMachine::nanosIfCompiler).sum();
        }
    }

    private static long nanosIfCompiler(Path task) {
        try {
            return Files.readString(task.resolve("comm")).contains("CompilerThre")
                    ? Long.parseLong(Files.readString(task.resolve("schedstat")).split(" ")[0])
                    : 0;
        } catch (IOException e) {
            return 0; // The thread has ended.
        }
    }
}
