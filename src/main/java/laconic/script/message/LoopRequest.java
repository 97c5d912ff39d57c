package laconic.script.message;

import java.util.List;
import laconic.node.event.Devices;
import laconic.node.gossip.MeanTree;
import laconic.node.gossip.PeerCalls;

/** All calls between training loops and their hub. R is the type of the result, which is null if the callee has none or is lost. */
public sealed interface LoopRequest<R> {

    /** A result that need not fit the memory. The callee makes each piece on demand, and the caller gets the pieces one by one. */
    record Bulk(long round, List<byte[]> pieces) {}

    /** From a worker to the hub. */
    sealed interface ToHub<R> extends LoopRequest<R> permits Note, Refuse, FinalModel, WantMean {}

    /** Fails the run, because the script cannot be trained. */
    record Refuse(String reason) implements ToHub<Void> {}

    /** The final model, as little-endian numbers. In gossip only the peers have it, and they answer this request too. */
    record FinalModel(boolean isFloat64) implements ToHub<Bulk> {}

    /** As {@link laconic.node.gossip.LoopCoordinatorNode#wantMean}. The result comes at once. */
    record WantMean(long round) implements ToHub<Boolean> {}

    /** From the hub to a worker. */
    sealed interface OfHub<R> extends LoopRequest<R> {}

    /**
     * Gives the script the model after so many rounds, and waits for its exit. That model is the worker's replica, or else the hub's.
     *
     * @param isKept whether the hub has stored that model
     */
    record End(long rounds, boolean isReplica, boolean isKept) implements OfHub<Ended> {}

    /** Ends the script of a run without a result. */
    record Abort() implements OfHub<Ended> {}

    /** Before a stop: has the worker ask all for a {@link Checkpoint}. The result is that of {@link laconic.script.worker.Loop#checkpointAll}. */
    record CheckpointAll(boolean mayRefuse) implements OfHub<Stopped> {}

    /** @param kept null if the workers have kept nothing */
    record Stopped(KeptAtStop kept) {}

    record Ended(ScriptExit exit, Note last) {}

    /** The file of the worker's newest model, if that is later than the round {@code after}. The hub knows of so many rounds. */
    record Export(long after, long rounds) implements OfHub<Bulk> {}

    /** The file of a {@link StepModel}. Its step takes the place of the result's round. */
    record CurrentModel() implements OfHub<Bulk> {}

    /** The file of the healthy model from before the worker's {@link Note.Status#jump}. Released frames have this record's name. */
    record SoundModel() implements OfHub<Bulk> {}

    /** As {@link laconic.node.gossip.LoopPeerNode#prepareReturn}. */
    record PeerReturn(long order, int epoch, long tick, int source) implements OfHub<Long> {}

    /** As {@link laconic.node.gossip.LoopPeerNode#copy}. */
    record PeerCopy(long order, List<Integer> neighbours) implements OfHub<Boolean> {}

    /** As {@link laconic.node.gossip.LoopPeerNode#average}. */
    record PeerAverage(MeanTree tree) implements OfHub<PeerCalls.Averaged> {}

    /** From a gossiping peer to another. It takes the way of their increments, and the hub does not relay it. */
    sealed interface ToNeighbour<R> extends LoopRequest<R> {}

    record PartOfMean(PeerCalls.MeanPart request) implements ToNeighbour<byte[]> {}

    /** As {@link PeerCalls#shown}. The digest takes the place of the result's round. */
    record Shown(long heldDigest) implements ToNeighbour<Bulk> {}

    /** A gossiping peer's own model, as little-endian numbers. */
    record PeerModel() implements LoopRequest<Bulk> {}

    /** To the first reachable worker, which asks all scripts, and gives every caller the same result. */
    sealed interface ToFirst<R> extends LoopRequest<R> {}

    /** All workers' values, as a JSON list. A brief list holds only for its round, as at a meeting. */
    record Gather(Value of, boolean isBrief) implements ToFirst<byte[]> {}

    record Mean(Buffers of) implements ToFirst<byte[]> {}

    /** The mean of the sites' second moments. The callee fetches the worker's, because a request is repeated until its reply comes. */
    record CommonMoments(int worker, int site, List<Long> weights, long round) implements ToFirst<byte[]> {}

    record PostedMoments() implements LoopRequest<byte[]> {}

    /** From a worker to a worker's script. */
    sealed interface ToScript<R> extends LoopRequest<R> {}

    /** A value that the script has published, or publishes in this round. */
    record Value(String key, long round) implements ToScript<byte[]> {}

    /** The model's buffers after so many rounds. */
    record Buffers(long round, Which which) implements ToScript<byte[]> {
        public enum Which {
            PUBLISHED,
            /** Also those of a loop that is still loading its state. */
            AWAITED,
            /** Also the large ones, which the script gives at the end of its round. */
            WHOLE
        }
    }

    /** A part of the script's state, which only the scripts understand. */
    record State(byte[] which) implements ToScript<byte[]> {}

    /** A piece of the optimizer's moments, even during a step. */
    record Moments(byte[] which) implements ToScript<byte[]> {}

    /** The run's initial model, as little-endian numbers. */
    record Start() implements ToScript<Bulk> {}

    /**
     * Writes a checkpoint in this round, or in the next one that the worker takes part in.
     *
     * @param mayRefuse whether the run trains on after a failure. The checkpoint must then be in its usual place
     */
    record Checkpoint(long round, boolean mayRefuse) implements ToScript<Saved> {}

    /** @param kept the checkpoint of this round, or why there is none */
    record Saved(long round, KeptAtStop kept) {}

    /** Tries whether the disk would take a checkpoint. The result has {@link KeptAtStop.Unwritable} if not. */
    record ProbeDisk() implements ToScript<Stopped> {}

    /** The run stops with the {@link Checkpoint} of this round, and will go on from this step. */
    record StopAt(long round, long step) implements ToScript<Boolean> {}

    /** The run trains on, in spite of the last {@link Checkpoint}. */
    record TrainOn() implements ToScript<Void> {}

    /** A worker's trainer has stopped early, so all do. */
    record StopEarly() implements ToScript<Void> {}

    record NameDevice() implements ToScript<Devices.Device> {}

    /** The file of an {@link laconic.script.choice.EarlierChoice}. */
    record StoredChoice() implements ToScript<byte[]> {}

    /** True if the script has taken a step; else null. */
    record HasStepped() implements ToScript<Boolean> {}
}
