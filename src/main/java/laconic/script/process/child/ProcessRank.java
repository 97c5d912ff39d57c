package laconic.script.process.child;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import laconic.process.Script;

/**
 * Assigns a script process its share of the machine's CPU threads and GPUs, by its rank among the local processes.
 *
 * @param number the rank, 0 … processes − 1
 * @param group the size of the process group that each of these processes leads
 */
public record ProcessRank(int number, int processes, int group) {

    public ProcessRank(int number, int processes) {
        this(number, processes, 1);
    }

    private static final long LISTING_SECONDS = 20;
    private static final String CUDA = "CUDA_VISIBLE_DEVICES";
    private static final String HIP = "HIP_VISIBLE_DEVICES";
    private static final String ROCR = "ROCR_VISIBLE_DEVICES";
    private static final String THREADS = "OMP_NUM_THREADS";

    public int threads() {
        return Math.max(1, Runtime.getRuntime().availableProcessors() / (processes * group));
    }

    /** The environment variables that assign the share; empty for a machine's only process. */
    public Map<String, String> environment() {
        return environment(System.getenv(), Path.of("/dev"));
    }

    /** {@code given} is this JVM's environment, and {@code devices} the directory of device files. */
    Map<String, String> environment(Map<String, String> given, Path devices) {
        Map<String, String> variables = new HashMap<>();
        if (processes * group > 1) {
            variables.put(THREADS, Integer.toString(Math.min(threads(), threadsAllowed(given))));
            variables.putAll(accelerators(given, devices));
        }
        return variables;
    }

    /** The variable that shows a worker its accelerators, by default one for each process; empty if the machine has none. */
    private Map<String, String> accelerators(Map<String, String> given, Path devices) {
        String name = given.containsKey(HIP) || given.containsKey(ROCR) && !given.containsKey(CUDA) ? HIP : CUDA;
        // CUDA and ROCm number the usable devices from 0, whatever the device files or ROCm's own list call them.
        List<String> accelerators = given.containsKey(name)
                ? names(given.get(name))
                : numbers(name.equals(HIP) ? names(given.get(ROCR)).size() : nvidiaDevices(devices));
        if (accelerators.isEmpty()) {
            return Map.of();
        }
        int count = Math.max(group, Integer.parseInt(given.getOrDefault(Script.GPUS, "1")));
        return Map.of(
                name,
                IntStream.range(number * count, (number + 1) * count)
                        .mapToObj(process -> accelerators.get(process % accelerators.size()))
                        .distinct()
                        .collect(Collectors.joining(",")));
    }

    /**
     * The environment of a training loop, which divides the cores anew once it knows all workers of its machine.
     *
     * @param workers the number in the whole run. With several workers each process sees only its own share, even if it is alone on its
     *     machine: a trainer multiplies its batch size by the accelerators that it sees
     */
    public Map<String, String> loopEnvironment(int workers) {
        return loopEnvironment(workers, System.getenv(), Path.of("/dev"));
    }

    Map<String, String> loopEnvironment(int workers, Map<String, String> given, Path devices) {
        Map<String, String> variables = environment(given, devices);
        if (workers > 1) {
            variables.putAll(accelerators(given, devices));
        }
        // A process that sees one accelerator finds it as number 0.
        boolean seesOne = variables.containsKey(CUDA) || variables.containsKey(HIP);
        String allowed = Integer.toString(threadsAllowed(given));
        variables.put("LACONIC_LOCAL_RANK", Integer.toString(seesOne ? 0 : number));
        variables.put(
                "LACONIC_CORES",
                Integer.toString(Math.max(1, Runtime.getRuntime().availableProcessors() / group)));
        variables.put("LACONIC_THREADS", variables.getOrDefault(THREADS, allowed));
        variables.put("LACONIC_THREADS_MAX", allowed);
        return variables;
    }

    private static int threadsAllowed(Map<String, String> given) {
        String threads = given.getOrDefault(THREADS, "");
        return threads.matches("[1-9][0-9]{0,5}")
                ? Integer.parseInt(threads)
                : Runtime.getRuntime().availableProcessors();
    }

    private static List<String> names(String visible) {
        return visible.isBlank() ? List.of() : List.of(visible.strip().split("\\s*,\\s*"));
    }

    private static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toList();
    }

    private static int nvidiaDevices(Path devices) {
        String[] files = devices.toFile().list((directory, name) -> name.matches("nvidia[0-9]+"));
        return files != null && files.length > 0
                ? files.length
                : Files.exists(devices.resolve("dxg")) ? listedGpus("nvidia-smi") : 0;
    }

    /** WSL has one device file for all GPUs, so the driver's program has to count them. */
    static int listedGpus(String program) {
        try {
            Process listing =
                    new ProcessBuilder(program, "-L").redirectErrorStream(true).start();
            CompletableFuture.delayedExecutor(LISTING_SECONDS, TimeUnit.SECONDS).execute(listing::destroyForcibly);
            try (BufferedReader lines = listing.inputReader()) {
                return (int)
                        lines.lines().filter(line -> line.startsWith("GPU ")).count();
            }
        } catch (IOException | UncheckedIOException e) {
            return 0;
        }
    }
}
