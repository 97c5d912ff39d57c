package laconic.research.bench;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordedThread;
import jdk.jfr.consumer.RecordingFile;

/**
 * A profiler that divides this JVM's processor time among the stages of a round. The threads of connections count as a whole, because most
 * of their time is the kernel's. The time of the other threads is divided by samples of the flight recorder.
 */
final class CpuProfile {

    /** A part of a round. A sample belongs to the first of these that has a frame of its stack. */
    enum Stage {
        GRADIENT("laconic.objective.", "laconic.script."),
        COMPRESS(
                "laconic.compress.NodeEncoder",
                "laconic.compress.FewLevels",
                "laconic.math.Selection",
                "laconic.math.Quantisation",
                "laconic.math.Formula",
                "laconic.compress.coding.Sink"),
        SEND("laconic.actor.host.Router.send"),
        RECEIVE(
                "laconic.actor.host.Router.receive",
                "laconic.compress.Payload.decode",
                "laconic.compress.coding.Source.lambda$scanFloats"),
        FOLD("laconic.compress.", "laconic.replica.Replica", "laconic.method.Messages", "laconic.math.Vectors.digest"),
        METHOD("laconic.method.", "laconic.math.", "laconic.node."),
        /** Akka, the compiler, the garbage collector and the recorder. */
        JVM;

        private final List<String> frames;

        Stage(String... frames) {
            this.frames = List.of(frames);
        }

        /** @param stack classes with their methods, in any order */
        static Stage of(List<String> stack) {
            for (Stage stage : values()) {
                if (stack.stream().anyMatch(frame -> stage.frames.stream().anyMatch(frame::startsWith))) {
                    return stage;
                }
            }
            return JVM;
        }

        /** Null for a thread that does several things. */
        private static Stage ofThread(String name) {
            if (name.startsWith("direct-from-")) {
                return RECEIVE;
            }
            if (name.startsWith("direct-to-")) {
                return SEND;
            }
            return name.contains("laconic.dispatchers.") || name.startsWith("ForkJoinPool") ? null : JVM;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final String SAMPLE = "jdk.ExecutionSample";
    private static final Duration PERIOD = Duration.ofMillis(10);
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private final Recording recording = new Recording();
    private final Map<Stage, Double> nanos = new EnumMap<>(Stage.class);
    private Map<Thread, Long> before;
    private Duration usedBefore;
    private Instant began;
    private Instant ended;
    private double sampledNanos;

    /** Starts the recorder, which takes a while. */
    CpuProfile() {
        recording.enable(SAMPLE).withPeriod(PERIOD);
        recording.start();
    }

    static Duration processorTime() {
        return Duration.ofNanos(
                ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getProcessCpuTime());
    }

    private static Map<Thread, Long> threadTimes() {
        return Thread.getAllStackTraces().keySet().stream()
                .collect(Collectors.toMap(thread -> thread, thread -> THREADS.getThreadCpuTime(thread.threadId())));
    }

    /** The first call begins the measurement, the second one ends it. */
    void mark() {
        if (began == null) {
            began = Instant.now();
            usedBefore = processorTime();
            before = threadTimes();
            return;
        }
        ended = Instant.now();
        threadTimes().forEach((thread, time) -> {
            double used = Math.max(0, time - before.getOrDefault(thread, 0L));
            Stage stage = Stage.ofThread(thread.getName());
            if (stage == null) {
                sampledNanos += used;
            } else if (stage != Stage.JVM) {
                nanos.merge(stage, used, Double::sum);
            }
        });
        double known = nanos.values().stream().reduce(sampledNanos, Double::sum);
        nanos.put(Stage.JVM, Math.max(0, processorTime().minus(usedBefore).toNanos() - known));
    }

    /** Ends the recorder, and returns the nanoseconds of each stage between the marks; nothing if there were not two. */
    Map<Stage, Double> close() throws IOException {
        Path file = Files.createTempFile("laconic-bench-", ".jfr");
        try (recording) {
            recording.stop();
            recording.dump(file);
            List<RecordedEvent> samples = RecordingFile.readAllEvents(file).stream()
                    .filter(this::counts)
                    .toList();
            for (RecordedEvent sample : samples) {
                List<String> stack = sample.getStackTrace().getFrames().stream()
                        .map(frame -> frame.getMethod().getType().getName() + "."
                                + frame.getMethod().getName())
                        .toList();
                nanos.merge(Stage.of(stack), sampledNanos / samples.size(), Double::sum);
            }
            return nanos;
        } finally {
            Files.delete(file);
        }
    }

    private boolean counts(RecordedEvent sample) {
        if (ended == null || !sample.getEventType().getName().equals(SAMPLE)) {
            return false; // Akka records events, too.
        }
        RecordedThread thread = sample.getThread("sampledThread");
        return thread != null
                && sample.getStackTrace() != null
                && sample.getStartTime().isAfter(began)
                && sample.getStartTime().isBefore(ended)
                && Stage.ofThread(String.valueOf(thread.getJavaName())) == null;
    }
}
