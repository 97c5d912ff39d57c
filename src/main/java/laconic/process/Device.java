package laconic.process;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The processor or GPU on which a script's process computes, and the sentence that names the devices of a run.
 *
 * @param name such as {@code cpu} or {@code cuda:0 (NVIDIA A100)}; empty if the process has not said it
 * @param id equal exactly for processes on the same GPU; empty for a CPU
 */
record Device(String name, String id) {

    /** The form in which a worker sends its device to another. */
    byte[] bytes() {
        return (name + "\n" + id).getBytes(StandardCharsets.UTF_8);
    }

    /** @param bytes null from a worker that is lost, or runs an earlier release */
    static Device of(byte[] bytes) {
        String[] lines = (bytes == null ? "" : new String(bytes, StandardCharsets.UTF_8)).split("\n", -1);
        return new Device(lines[0], lines.length > 1 ? lines[1] : "");
    }

    /** Names each worker's device, and the workers that share a GPU. Empty if no device is known. */
    static String describe(List<Device> devices) {
        if (devices.stream().allMatch(each -> each.name.isEmpty())) {
            return "";
        }
        String names = workersBy(devices, Device::name).entrySet().stream()
                .map(each -> (each.getKey().isEmpty() ? "unknown" : each.getKey()) + " for " + text(each.getValue()))
                .collect(Collectors.joining("; "));
        String shared = workersBy(devices, Device::id).entrySet().stream()
                .filter(each -> !each.getKey().isEmpty() && each.getValue().size() > 1)
                .map(each -> text(each.getValue()) + " share one GPU")
                .collect(Collectors.joining("; "));
        return shared.isEmpty()
                ? names
                : names + "; " + shared
                        + " (take one worker for each GPU, and give each member on a machine its own CUDA_VISIBLE_DEVICES)";
    }

    private static Map<String, List<Integer>> workersBy(List<Device> devices, Function<Device, String> key) {
        Map<String, List<Integer>> workers = new LinkedHashMap<>();
        for (int worker = 0; worker < devices.size(); worker++) {
            workers.computeIfAbsent(key.apply(devices.get(worker)), absent -> new ArrayList<>())
                    .add(worker);
        }
        return workers;
    }

    /** Such as {@code workers 0-3, 6}. */
    private static String text(List<Integer> workers) {
        List<String> spans = new ArrayList<>();
        int first = 0;
        for (int k = 0; k < workers.size(); k++) {
            if (k + 1 == workers.size() || workers.get(k + 1) != workers.get(k) + 1) {
                spans.add(workers.get(first) + (k == first ? "" : "-" + workers.get(k)));
                first = k + 1;
            }
        }
        return (workers.size() == 1 ? "worker " : "workers ") + String.join(", ", spans);
    }
}
