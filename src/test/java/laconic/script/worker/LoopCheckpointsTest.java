package laconic.script.worker;

import static org.assertj.core.api.Assertions.assertThat;

import laconic.script.message.Board.Jumps;
import laconic.script.message.Board.Pin;
import org.junit.jupiter.api.Test;

class LoopCheckpointsTest {

    private final LoopCheckpoints checkpoints = new LoopCheckpoints();

    @Test
    void aPinAsksForOneMoreCheckpoint() {
        checkpoints.pin(Pin.NONE);
        checkpoints.pin(Pin.NEXT);
        assertThat(checkpoints.isWanted(7)).isTrue();
        checkpoints.pin(Pin.NEXT);
        assertThat(checkpoints.isPinned()).isTrue();
    }

    @Test
    void onlyTheFirstJumpOfADoubtExportsAModel() {
        assertThat(checkpoints.onJump(30)).isTrue();
        checkpoints.follow(new Jumps(false, 0));
        checkpoints.follow(new Jumps(true, 30));
        assertThat(checkpoints.onJump(31)).isFalse();

        checkpoints.follow(new Jumps(false, 31));
        assertThat(checkpoints.onJump(90)).isTrue();
    }

    @Test
    void noPinReplacesTheCheckpointOfAStop() {
        checkpoints.pin(Pin.NONE);
        checkpoints.request(46);
        assertThat(checkpoints.isWanted(46)).isTrue();
        checkpoints.pin(Pin.NEXT);

        assertThat(checkpoints.isPinned()).isTrue();
        assertThat(checkpoints.isWanted(47)).isFalse();
    }

    @Test
    void aWorkerThatRestartsUnnoticedDuringAPinKeepsItsCheckpoint() {
        checkpoints.pin(Pin.NEXT);
        assertThat(checkpoints.isPinned()).isTrue();
        assertThat(checkpoints.isWanted(7)).isFalse();
        checkpoints.pin(Pin.NONE);
        assertThat(checkpoints.isPinned()).isFalse();
    }
}
