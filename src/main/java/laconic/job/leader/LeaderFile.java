package laconic.job.leader;

import java.io.IOException;
import java.nio.file.Path;
import laconic.job.training.RunFolder;
import laconic.store.CheckedFile;

/** The leader's name and address in its run directory. The standbys copy the file, so a successor can name its predecessor. */
record LeaderFile(RunFolder folder) {

    private Path path() {
        return folder.checkpoint().resolve("leader");
    }

    /** Such as "gpu-a at 10.0.0.1:2552". */
    static String describe(String name, String address) {
        return name + " at " + address;
    }

    void write(String name, String address) throws IOException {
        CheckedFile.write(path(), describe(name, address));
    }

    /** Without the name if the file is missing, or that of an earlier leader. */
    String describe(String address) throws IOException {
        return CheckedFile.textIfIntact(path())
                .filter(text -> text.endsWith(describe("", address)))
                .orElse(describe("the machine", address));
    }
}
