package laconic.script.choice;

import java.util.Optional;
import laconic.compat.TopKChoice;
import laconic.compress.Compressor;

/**
 * Continues a run whose automatic settings release 024cb729 began. Such a run sends Top-k of the whole model.
 * The choice comes from this worker's file, or from another worker. If the run had not chosen yet, a default choice is used.
 */
public final class EarlierChoice implements RoundSettings {

    private TopKChoice choice = TopKChoice.DEFAULT;
    private byte[] stored;

    @Override
    public synchronized int steps(long round) {
        return choice.steps();
    }

    @Override
    public int fragments(long round) {
        return 1;
    }

    @Override
    public synchronized Compressor compressor(long round) {
        return choice.compressor();
    }

    /** The file of the choice; null if that is not known. */
    public synchronized byte[] stored() {
        return stored;
    }

    public synchronized void adopt(byte[] file) {
        Optional<TopKChoice> read = TopKChoice.read(file);
        if (stored == null && read.isPresent()) {
            choice = read.get();
            stored = file;
        }
    }
}
