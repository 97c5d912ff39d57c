package laconic.research.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import laconic.actor.client.ClusterSubmission;
import laconic.experiment.trial.Trial;
import laconic.network.ClusterException;
import laconic.node.Report;

/** Starts a local cluster for a benchmark: a server and workers as separate processes, which end when this object is closed. */
final class BenchCluster implements AutoCloseable {

    private static final int LEAVE_SECONDS = 20;
    private static final String ENDED = "a member of the measured cluster has ended";

    private final List<Process> members = new ArrayList<>();
    private final Class<?> program;
    private final int workers;
    private final String address;

    /** @param program the main class, whose command {@code node} starts a member */
    BenchCluster(Class<?> program, int workers) throws IOException {
        this.program = program;
        this.workers = workers;
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        address = "127.0.0.1:" + port;
        start("server", port);
        for (int i = 0; i < workers; i++) {
            start("worker", 0);
        }
    }

    private void start(String role, int port) throws IOException {
        Path config = Files.createTempFile("laconic-bench-", ".conf");
        config.toFile().deleteOnExit();
        Files.writeString(
                config,
                "role = " + role + ", port = " + port + ", seeds = [\"" + address + "\"]\n"
                        + (role.equals("server") ? "state = \"\"\n" : "") + "metrics.enabled = off\n");
        members.add(Children.java(BenchMember.class, program.getName(), "node", "--config", config.toString())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start());
    }

    void run(Trial trial, Consumer<Report> reports) throws ClusterException, InterruptedException {
        ClusterSubmission.Client client = new ClusterSubmission.Client(null, null, null);
        try (ClusterSubmission run = ClusterSubmission.submit(
                address, client, workers, trial.experiment().text(), false, notice -> {})) {
            run.follow(reports);
        }
    }

    /** Gives all members an order of {@link BenchMember}. */
    void order(int order) {
        try {
            for (Process member : members) {
                member.getOutputStream().write(order);
                member.getOutputStream().flush();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(new IOException(ENDED, e));
        }
    }

    /** The nanoseconds of each stage between two marks, of all members together. */
    Map<CpuProfile.Stage, Double> stages() throws IOException, InterruptedException {
        order(BenchMember.REPORT);
        Map<CpuProfile.Stage, Double> nanos = new EnumMap<>(CpuProfile.Stage.class);
        for (Process member : members) {
            String[] words = Children.await(member, "a member", Children.PATIENCE, () -> answer(member))
                    .split(" ");
            for (CpuProfile.Stage stage : CpuProfile.Stage.values()) {
                nanos.merge(stage, Double.valueOf(words[1 + stage.ordinal()]), Double::sum);
            }
        }
        return nanos;
    }

    private static String answer(Process member) throws IOException {
        String last = "it has said nothing";
        for (String line = member.inputReader().readLine();
                line != null;
                line = member.inputReader().readLine()) {
            if (line.startsWith(BenchMember.ANSWER)) {
                return line;
            }
            last = line;
        }
        throw new IOException(ENDED + ": " + last);
    }

    /** Processor time of all members so far. */
    Duration processorTime() {
        return members.stream()
                .map(member -> member.info().totalCpuDuration().orElse(Duration.ZERO))
                .reduce(Duration.ZERO, Duration::plus);
    }

    @Override
    public void close() {
        members.forEach(Process::destroy);
        for (Process member : members) {
            try {
                if (member.waitFor(LEAVE_SECONDS, TimeUnit.SECONDS)) {
                    continue;
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            member.destroyForcibly();
        }
    }
}
