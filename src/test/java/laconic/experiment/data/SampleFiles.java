package laconic.experiment.data;

import java.nio.file.Path;
import java.util.List;

/** Reads sample files with default options, except for the place of the labels; null for the usual place. */
final class SampleFiles {

    static final ReadOptions USUAL =
            new ReadOptions(null, null, null, null, List.of(), ReadOptions.Missing.REFUSE, null, null);

    private SampleFiles() {}

    static SampleFile read(Path file, String label) {
        return SampleFile.of(file, USUAL.withLabel(label));
    }

    /** Reads the test set of {@code first}. */
    static SampleFile more(SampleFile first, Path file, String label) {
        return first.alike(file, USUAL.withLabel(label));
    }
}
