package laconic.node.slice;

import java.util.stream.IntStream;
import laconic.compress.coding.Chunks;
import laconic.compress.coding.Ring;
import laconic.compress.coding.StateWriter;
import laconic.replica.Replica;

/**
 * A replica's part of a checkpoint that another thread writes. That thread reads the replica itself. If a round changes the replica first,
 * the unwritten bytes go to a temporary file. So the checkpoint is of one round, and needs no second model on the heap.
 */
final class LentReplica {

    /** Each chunk is null once it is written. */
    private final Chunks.Chunk[] unwritten;

    private final Ring aside;

    private LentReplica(Chunks chunks, Ring aside) {
        unwritten = chunks.all().toArray(Chunks.Chunk[]::new);
        this.aside = aside;
    }

    /** Adds a replica to a state, which may be read once. */
    static void save(Replica replica, Ring aside, StateWriter state) {
        StateWriter own = new StateWriter().borrowing(true);
        replica.save(own);
        LentReplica lent = new LentReplica(own.saved().chunks(), aside);
        IntStream.range(0, lent.unwritten.length)
                .forEach(k -> state.rest(new Chunks.Chunk(lent.unwritten[k].length(), () -> lent.take(k))));
        replica.lend(lent::putAside);
    }

    private synchronized byte[] take(int index) {
        byte[] bytes = unwritten[index].bytes();
        unwritten[index] = null;
        return bytes;
    }

    private synchronized void putAside() {
        for (int k = 0; k < unwritten.length; k++) {
            if (unwritten[k] != null) {
                unwritten[k] = new Chunks.Chunk(unwritten[k].length(), aside.put(unwritten[k].bytes())::bytes);
            }
        }
    }
}
