package laconic.node.event;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The device of each worker's script; null for a worker that is lost. */
public record Devices(List<Device> all) implements RunEvent.News {

    /**
     * @param name such as {@code cpu} or {@code cuda:0 (NVIDIA A100)}; empty if the process has not said it
     * @param id equal exactly for processes on the same GPU; empty for a CPU
     */
    public record Device(String name, String id) {}

    /** Also names the workers that share a GPU. */
    @Override
    public String text() {
        String names = workersBy(Device::name).entrySet().stream()
                .map(each -> (each.getKey().isEmpty() ? "unknown" : each.getKey()) + " for " + text(each.getValue()))
                .collect(Collectors.joining("; ", "devices = ", ""));
        String shared = workersBy(Device::id).entrySet().stream()
                .filter(each -> !each.getKey().isEmpty() && each.getValue().size() > 1)
                .map(each -> text(each.getValue()) + " share one GPU")
                .collect(Collectors.joining("; "));
        return shared.isEmpty()
                ? names
                : names + "; " + shared
                        + " (take one worker for each GPU, and give each command on a computer its own CUDA_VISIBLE_DEVICES)";
    }

    private Map<String, List<Integer>> workersBy(Function<Device, String> key) {
        Function<Integer, String> keyOf = worker -> all.get(worker) == null ? "" : key.apply(all.get(worker));
        // With a range of members, the last workers have no machine yet.
        int last = IntStream.range(0, all.size())
                .filter(worker -> all.get(worker) != null)
                .max()
                .orElse(all.size() - 1);
        return IntStream.rangeClosed(0, last)
                .boxed()
                .collect(Collectors.groupingBy(keyOf, LinkedHashMap::new, Collectors.toList()));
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
