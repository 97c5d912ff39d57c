package laconic.experiment.trial;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import laconic.compress.coding.Ring;
import laconic.compress.coding.SavedState;
import laconic.node.WorkerDisk;
import laconic.store.FileRing;
import laconic.store.WorkerFolders;

/**
 * Provides the disks and the folder in which a run's workers store state for recovery after a restart.
 *
 * @param disks each worker's disk, for its checkpoints in a run with slices
 * @param folder creates the folder for the states of training loops; returns null if there is none
 */
public record WorkerStorage(IntFunction<WorkerDisk> disks, Supplier<Path> folder) {

    static final WorkerStorage NONE = new WorkerStorage(worker -> WorkerDisk.NONE, () -> null);

    /** Storage in one folder, which is created only if the run needs it. */
    public static WorkerStorage in(Supplier<Path> folder) {
        return new WorkerStorage(worker -> WorkerFolders.disk(folder.get(), worker), folder);
    }

    /** For one simulated run. */
    public static WorkerStorage inMemory() {
        Map<Integer, SavedState> checkpoints = new HashMap<>();
        return new WorkerStorage(
                worker -> new WorkerDisk() {
                    @Override
                    public void write(SavedState checkpoint) {
                        checkpoints.put(worker, checkpoint.copied());
                    }

                    @Override
                    public Ring ring(long bytes) {
                        return new FileRing(bytes);
                    }

                    @Override
                    public SavedState read() {
                        return checkpoints.get(worker);
                    }
                },
                () -> null);
    }
}
