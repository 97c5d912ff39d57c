package laconic.job;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class KeeperStatusTest {

    @Test
    void onlyTheRunsFinishReplacesAStop() {
        Keeper keeper = new Keeper(new KeeperStatus(KeeperStatus.State.STOPPED, 3, "stopped"), BackupVersion.NONE, 0);

        assertThat(keeper.afterReport(KeeperStatus.UNFINISHED)).isEmpty();
        assertThat(keeper.afterReport(KeeperStatus.finished(0))).contains(KeeperStatus.finished(0));
    }
}
