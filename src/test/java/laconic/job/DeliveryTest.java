package laconic.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import laconic.job.keeper.KeeperClient;
import laconic.store.RunRecord;
import org.junit.jupiter.api.Test;

/** Tests what a keeper gets at a run's end. */
class DeliveryTest extends KeeperFixture {

    private void conclude(KeeperClient keeper, boolean hasLed) throws IOException {
        RunCopy finished = run(keeper, RunRecord.State.FINISHED, SESSION, 40);
        ManualHost<Delivery.Event> host = new ManualHost<>();
        host.start(new Delivery(host, job("pod", true), files(keeper, "pod"), Jobs.terminal(notices::add)));
        Boolean isComplete = ask(host, answer -> new Delivery.Conclude(finished, hasLed, answer));
        assertThat(isComplete).isTrue();
    }

    @Test
    void aFinishedRunStaysFinishedUntilTheNextInstallation() throws Exception {
        KeeperClient keeper = install("a");
        sendBackup(keeper);
        conclude(keeper, true);
        files(keeper, "late").report(KeeperStatus.UNFINISHED).join();
        assertThatThrownBy(() -> restore(install("a"))).hasMessageContaining("has finished");
        assertThat(restore(install("b"))).isEmpty();
        assertThat(root.resolve("volume")).isDirectoryRecursivelyContaining("glob:**/result-*/run/rounds.csv");
    }

    @Test
    void onlyTheScriptsNewFilesAreDelivered() throws Exception {
        KeeperClient keeper = install("a");
        Files.setLastModifiedTime(write("work/train.py", ""), LONG_AGO);
        write("mark", "");
        write("work/saved.pt", "model");
        write("work/state/voter", "");
        Files.createSymbolicLink(root.resolve("work/data"), root);
        conclude(keeper, false);
        assertThat(root.resolve("volume/result/files/pod").toFile().list()).containsExactly("saved.pt");
    }
}
