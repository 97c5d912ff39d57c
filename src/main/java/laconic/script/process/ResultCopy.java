package laconic.script.process;

import java.nio.file.Path;
import java.util.Optional;

/** A machine's own copy of a finished run's result. The scripts write it, because each has the final model. All methods may block. */
public interface ResultCopy {

    /** Names the run by one word, which is the same on all machines. */
    String run();

    /** Where a script is to write the model file. Empty for all callers but the first, and if the machine has the run directory. */
    Optional<Path> claimModelFile();

    /** A script could not write a part of the copy. */
    void onFailure(String sentence);
}
