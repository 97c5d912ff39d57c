package laconic.node.slice;

import java.util.function.LongFunction;
import laconic.math.FloatStore;

/**
 * Says where a node's servers keep their residuals and sketches.
 *
 * @param inMemory the most coordinates of slices that have these vectors on the heap
 * @param disk makes a store with room for about so many numbers, for one further slice
 */
public record ServerRoom(long inMemory, LongFunction<FloatStore> disk) {

    public static final ServerRoom IN_MEMORY = new ServerRoom(Long.MAX_VALUE, _ -> {
        throw new IllegalStateException("all slices fit in memory");
    });
}
