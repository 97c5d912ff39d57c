package laconic.node.event;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The GPUs that hold the trained parameters of each present worker. The hub reports all of them whenever a figure has changed. */
public record Gpus(Map<Integer, List<Gpu>> byWorker) implements RunEvent {

    public static final Gpus NONE = new Gpus(Map.of());

    /**
     * @param name such as {@code NVIDIA H200}
     * @param id equal exactly for processes on the same GPU
     * @param usedBytes of all processes on this GPU, as its driver counts them
     */
    public record Gpu(String name, String id, long usedBytes, long totalBytes) {}

    /** A GPU that several of these workers or their processes share is there once, with the highest of their readings. */
    public List<Gpu> of(Collection<Integer> workers) {
        Map<String, Gpu> byId = new LinkedHashMap<>();
        for (int worker : workers) {
            for (Gpu gpu : byWorker.getOrDefault(worker, List.of())) {
                byId.merge(gpu.id, gpu, (one, other) -> one.usedBytes >= other.usedBytes ? one : other);
            }
        }
        return List.copyOf(byId.values());
    }

    public List<Gpu> of(int worker) {
        return of(List.of(worker));
    }
}
