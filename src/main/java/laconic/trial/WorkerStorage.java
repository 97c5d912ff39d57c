package laconic.trial;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import laconic.coding.SavedState;
import laconic.node.WorkerDisk;
import laconic.store.WorkerFolders;

/**
 * Where the workers of a run keep what their next processes need.
 *
 * @param disks of each worker, for its checkpoints in a run in slices
 * @param folder makes the folder for the states of training loops; it gives null if there is none
 */
public record WorkerStorage(IntFunction<WorkerDisk> disks, Supplier<Path> folder) {

    static final WorkerStorage NONE = new WorkerStorage(worker -> WorkerDisk.NONE, () -> null);

    /** All of it in a folder, which is made only for a run that needs it. */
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
                    public SavedState read() {
                        return checkpoints.get(worker);
                    }
                },
                () -> null);
    }
}
