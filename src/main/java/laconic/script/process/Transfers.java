package laconic.script.process;

import java.util.HashMap;
import java.util.Map;
import laconic.process.Work;
import laconic.script.message.LoopRequest;
import laconic.script.message.RemoteCalls;

/** Turns the whole models that a node sends or fetches into this process's {@link Work}. Only that node's thread uses it. */
public final class Transfers implements RemoteCalls.Watcher {

    private record Key(String name, int peer) {}

    /** By the request. A model that {@code laconic fetch} gets travels beside the training. */
    private static final Map<Class<?>, String> FETCHED = Map.of(
            LoopRequest.Start.class, "fetching the initial model",
            LoopRequest.PeerModel.class, "fetching a peer's model",
            LoopRequest.FinalModel.class, "fetching the final model",
            LoopRequest.Export.class, "fetching the model file");

    /** A worker trains on while it gives a returning one a model. */
    private static final Map<Class<?>, String> SENT = Map.of(
            LoopRequest.FinalModel.class, "sending the final model",
            LoopRequest.Export.class, "sending the model file");

    private final Map<Key, Work> open = new HashMap<>();

    @Override
    public void onPiece(Class<?> request, int peer, boolean isSent, int index, int count, int bytes) {
        String name = (isSent ? SENT : FETCHED).get(request);
        if (name == null || isSent && index <= 1) { // A caller in this process needs only a large model's manifest.
            return;
        }
        Work work = open.compute(
                new Key(name, peer),
                (_, old) -> old != null && old.isOpen() ? old : Work.begin(name, Work.Kind.TRANSFER, 0));
        // Piece 0 has the head, and all others but the last are equally long.
        work.reach((long) index * bytes, index == 0 ? 0 : (count - 1L) * bytes);
        if (index == count - 1) {
            work.close();
        }
    }
}
