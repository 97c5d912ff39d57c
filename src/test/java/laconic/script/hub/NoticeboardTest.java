package laconic.script.hub;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import laconic.node.Effort;
import laconic.node.event.Gpus;
import laconic.node.event.RunEvent;
import laconic.node.gossip.Spread;
import laconic.script.message.LinkClock;
import laconic.script.message.Note;
import laconic.script.message.TimeSpent;
import org.junit.jupiter.api.Test;

class NoticeboardTest {

    private final List<RunEvent> events = new ArrayList<>();
    private final Noticeboard board = new Noticeboard(
            2,
            new TimeMeter(2),
            null,
            new SiteWatch(true, events::add),
            new MixingWatch(() -> Spread.NONE, events::add),
            events::add);

    /** Returns the GPUs of the next report; none without news. */
    private List<Gpus> report() {
        events.clear();
        board.report(1);
        return events.stream()
                .filter(Gpus.class::isInstance)
                .map(Gpus.class::cast)
                .toList();
    }

    private void hear(int worker, List<Gpus.Gpu> gpus) {
        LinkClock.Reading link = new LinkClock.Reading(1, Map.of(), LinkClock.Bits.NONE);
        Note.Meter meter = new Note.Meter(new TimeSpent(1, 1, 1, 1, Map.of()), Effort.NONE, link, 0, gpus);
        board.answer(worker, new Note(Note.Status.NONE, Map.of(), null, meter, null), 0);
    }

    private static List<Gpus.Gpu> using(long bytes) {
        return List.of(new Gpus.Gpu("H200", "a", bytes, 90));
    }

    @Test
    void theGpusAreReportedWhenTheirMemoryChangesOrTheirWorkerIsLost() {
        hear(0, List.of());
        hear(1, using(10));
        assertThat(report()).containsExactly(new Gpus(Map.of(1, using(10))));
        hear(1, using(10));
        assertThat(report()).isEmpty();
        hear(1, using(20));
        assertThat(report()).containsExactly(new Gpus(Map.of(1, using(20))));

        board.onPeers(BitSet.valueOf(new long[] {1}));
        assertThat(report()).containsExactly(Gpus.NONE);
    }

    @Test
    void aRunThatContinuesOnCpusForgetsItsEarlierGpus() {
        hear(0, List.of());

        assertThat(report()).containsExactly(Gpus.NONE);
        assertThat(report()).isEmpty();
    }
}
