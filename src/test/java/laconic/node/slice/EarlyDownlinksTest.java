package laconic.node.slice;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.node.Message;
import laconic.node.Node;
import laconic.node.NodeFuture;
import laconic.node.Outbox;
import laconic.node.Report;
import laconic.node.SliceMessage;
import laconic.node.Timer;
import org.junit.jupiter.api.Test;

/** Worker 2 is lost with its slice. The hub's assignments are slower than all other messages, and no retry ever comes. */
class EarlyDownlinksTest {

    private static final int LOST = 2;
    private static final int HUB = 3;

    private final Trial trial = Trial.of(Experiment.parse("""
            workers = 3, slices = 3, participation { lost = leave, quorum = 0.5 }, stop.rounds = 10, evaluate.every = 10
            problem { type = quadratic, dimension = 6 }, method { type = sgd, step = 0.01 }""", "test", Path.of(""), List.of()));
    private final List<Host> hosts =
            IntStream.rangeClosed(0, HUB).mapToObj(Host::new).toList();
    private final Deque<Runnable> quick = new ArrayDeque<>();
    private final Deque<Runnable> slow = new ArrayDeque<>();
    private final List<Report> reports = new ArrayList<>();
    private boolean isLost;

    private final class Host implements Outbox {
        private final int self;
        private final Node node;

        Host(int self) {
            this.self = self;
            node = trial.start(self, 0, false);
        }

        @Override
        public void send(int to, Message message) {
            isLost |= self == LOST && message instanceof Message.Uplink it && it.round() == 3;
            if (!isLost || self != LOST && to != LOST) {
                Host receiver = hosts.get(to);
                (message instanceof SliceMessage.Assignment ? slow : quick)
                        .add(() -> receiver.node.onMessage(self, message, receiver));
            }
        }

        @Override
        public void wakeAfter(long nanos, Timer timer) {
            if (nanos == 0) {
                quick.add(() -> node.onTimer(timer, this));
            }
        }

        @Override
        public void wakeWhenDone(NodeFuture future, Timer timer) {
            wakeAfter(0, timer);
        }

        @Override
        public void report(Report report) {
            reports.add(report);
        }

        @Override
        public long nanos() {
            return 0;
        }

        @Override
        public long wireBytes() {
            return -1;
        }
    }

    private void deliverAll() {
        while (!quick.isEmpty() || !slow.isEmpty()) {
            (quick.isEmpty() ? slow : quick).remove().run();
        }
    }

    @Test
    void aDownlinkThatOvertakesItsAssignmentNeedsNoRetry() {
        hosts.forEach(each -> each.node.onStart(each));
        deliverAll();
        assertThat(isLost).isTrue();

        hosts.get(HUB).node.onPeers(BitSet.valueOf(new long[] {0b1011}), hosts.get(HUB));
        deliverAll();

        assertThat(reports)
                .anyMatch(each -> each instanceof Report.Finished end && end.outcome() == Report.Outcome.STOPPED);
    }
}
