package laconic.network.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import laconic.network.frame.CompositeBuffer;
import org.junit.jupiter.api.Test;

class LinkBudgetTest {

    private static LinkBudget of(int links) {
        return new LinkBudget(() -> links, () -> links);
    }

    @Test
    void manyLinksHaveFewerConnectionsEach() {
        assertThat(IntStream.of(0, 8, 15, 63, 1000).map(links -> of(links).bulkConnections()))
                .containsExactly(32, 32, 17, 4, 1);
    }

    @Test
    void manyLinksDivideTheRoomButOneLargerFrameMayWait() {
        WaitingFrames waiting = new WaitingFrames(of(64), () -> {});
        CompositeBuffer half = CompositeBuffer.of(new byte[2 << 20]);
        List<Runnable> taken = List.of(waiting.admit(half), waiting.admit(half));

        assertThat(waiting.admit(half)).isNull();
        taken.forEach(Runnable::run);
        assertThat(waiting.admit(CompositeBuffer.of(new byte[5 << 20]))).isNotNull();
    }
}
