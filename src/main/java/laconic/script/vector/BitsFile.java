package laconic.script.vector;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import laconic.compress.SignMessage;

/**
 * Hands a merge's signs to a loop on a GPU, which expands them there. The bits have a file of their own, because the loop's next report
 * overwrites the {@link Window}. The file stays unchanged while the request is pending.
 */
public final class BitsFile {

    /** More planes pile up only in an outage. With their masks they could be longer than floats. */
    private static final int PLANES_MAX = 12;

    /** Bounds the GPU's memory for one batch. With the usual two planes a batch has 16 million entries. */
    private static final int CELLS_MAX = (1 << 25) / SignMessage.BLOCK;

    private final Path path;
    private final int cellsMax;
    private final List<SignStack> stacks = new ArrayList<>();

    /** Creates the file. */
    public BitsFile(Path folder) throws IOException {
        this(folder, CELLS_MAX);
    }

    BitsFile(Path folder, int cellsMax) throws IOException {
        path = Files.createTempFile(folder, "laconic-bits-", "");
        this.cellsMax = cellsMax;
    }

    /** Takes a sum for the next {@link #write}. Returns false if that sum must travel as floats. */
    public boolean offer(PayloadSum sum) {
        List<SignStack> ofSum = sum.stacks();
        boolean suits = ofSum != null && ofSum.stream().allMatch(each -> each.planes() <= PLANES_MAX);
        if (suits) {
            stacks.addAll(ofSum);
        }
        return suits;
    }

    /** Replaces the file's content by the sums since the last call, and returns the field {@code bits} of a request for steps. */
    public Map<String, Object> write() throws IOException {
        List<List<SignStack>> groups = groups();
        stacks.clear();
        List<Map<String, Object>> described = new ArrayList<>();
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
            for (List<SignStack> each : groups) {
                described.add(new SignBatch(each, file).write());
            }
            file.truncate(file.position());
        }
        return Map.of("path", path.toString(), "batches", described);
    }

    /** The stacks of each batch. */
    private List<List<SignStack>> groups() {
        List<List<SignStack>> groups = new ArrayList<>();
        Map<List<SignStack.Layer>, List<SignStack>> byLayers = new LinkedHashMap<>();
        stacks.forEach(each -> byLayers.computeIfAbsent(each.layers(), absent -> new ArrayList<>())
                .add(each));
        for (List<SignStack> alike : byLayers.values()) {
            long room = 0;
            for (SignStack stack : alike) {
                // The floats of the sum take as much memory as two planes.
                long cells = (long) Math.max(2, stack.planes()) * stack.rows();
                if (cells > room) {
                    groups.add(new ArrayList<>());
                    room = cellsMax;
                }
                groups.getLast().add(stack);
                room -= cells;
            }
        }
        return groups;
    }

    public void discard() throws IOException {
        Files.deleteIfExists(path);
    }
}
