package laconic.script.process;

/**
 * What a machine keeps in memory beside its workers' models. The rest is on its disk.
 *
 * @param served for each worker, the most coordinates of slices whose servers have their vectors on the heap
 * @param hasWindows whether the vectors that workers share with their loops are in memory
 */
public record MemoryUse(long served, boolean hasWindows) {

    static final MemoryUse ALL = new MemoryUse(Long.MAX_VALUE, true);
}
