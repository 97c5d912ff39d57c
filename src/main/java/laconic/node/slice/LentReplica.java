package laconic.node.slice;

import java.util.List;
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

    private final boolean isLast;

    private LentReplica(Chunks chunks, Ring aside, boolean isLast) {
        unwritten = chunks.all().toArray(Chunks.Chunk[]::new);
        this.aside = aside;
        this.isLast = isLast;
    }

    /** Adds replicas to a state, which may be read once. The ring is closed at that reading's end, so the script's state finds room. */
    static void save(List<Replica> replicas, Ring aside, StateWriter state) {
        replicas.forEach(each -> save(each, aside, state, each == replicas.getLast()));
    }

    private static void save(Replica replica, Ring aside, StateWriter state, boolean isLast) {
        StateWriter own = new StateWriter().borrowing(true);
        replica.save(own);
        LentReplica lent = new LentReplica(own.saved().chunks(), aside, isLast);
        IntStream.range(0, lent.unwritten.length)
                .forEach(k -> state.rest(new Chunks.Chunk(lent.unwritten[k].length(), () -> lent.take(k))));
        replica.lend(lent::putAside);
    }

    private synchronized byte[] take(int index) {
        byte[] bytes = unwritten[index].bytes();
        unwritten[index] = null;
        if (isLast && index == unwritten.length - 1) {
            aside.close();
        }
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
