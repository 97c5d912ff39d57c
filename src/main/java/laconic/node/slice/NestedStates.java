package laconic.node.slice;

import java.util.ArrayList;
import java.util.List;
import laconic.compress.coding.Chunks;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.SavedState;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.node.Node;

/** Stores the states of the nodes inside a {@link SlicedNode} in that node's own state, without copying their chunks. */
final class NestedStates {

    private NestedStates() {}

    static void save(List<Node> nodes, StateWriter state) {
        for (Node node : nodes) {
            SavedState saved = node.save();
            state.borrowing(saved.borrowed()).count(saved.parts().size());
            saved.chunks().all().forEach(state::blob);
        }
    }

    /** @param format that of the outer state */
    static void restore(List<Node> nodes, StateReader in, int format) throws DecodeException {
        for (Node node : nodes) {
            List<Chunks.Chunk> chunks = new ArrayList<>();
            for (int left = in.length(1); left > 0; left--) {
                chunks.add(in.chunk());
            }
            node.restore(new SavedState(new Chunks(chunks), format, false), List.of());
        }
    }
}
