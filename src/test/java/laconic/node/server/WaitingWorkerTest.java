package laconic.node.server;

import static laconic.Contents.contentsOf;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.SavedState;
import laconic.method.SharedScratch;
import laconic.node.DeclinedException;
import laconic.node.Gradients;
import laconic.node.Message;
import laconic.node.Recorder;
import laconic.node.Report;
import laconic.node.Report.Incident.Kind;
import laconic.node.Timer;
import laconic.replica.CatchUp;
import org.junit.jupiter.api.Test;

/** Tests a DIANA worker while it waits for a gradient from an external process. */
class WaitingWorkerTest {

    /** Gradients x − 1 that become ready when the test decides. Records the calls that it receives. */
    private static final class ManualGradients implements Gradients {

        private final List<String> calls = new ArrayList<>();
        private boolean there;
        private String reason;
        private Report.Outcome outcome = Report.Outcome.FAILED;

        @Override
        public void begin(long round) {
            calls.add("begin " + round);
        }

        @Override
        public boolean gradient(double[] x, double[] into) {
            if (reason != null) {
                throw new DeclinedException(outcome, reason);
            }
            for (int j = 0; j < x.length; j++) {
                into[j] = there ? x[j] - 1 : Double.NaN;
            }
            return there;
        }

        @Override
        public void settle(boolean counted) {
            calls.add(counted ? "counted" : "did not count");
        }
    }

    private final ServerFixture fixture = ServerFixture.diana(1);
    private final Message.Downlink first = fixture.out.next(Message.Downlink.class);
    private final ManualGradients gradients = new ManualGradients();
    private final WorkerNode worker =
            new WorkerNode(fixture.method, fixture.plan, 0, gradients, 0, false, new SharedScratch());
    private final Recorder out = new Recorder();

    WaitingWorkerTest() {
        gradients.calls.clear(); // Of a step before the first.
    }

    private void receive(Message message) {
        worker.onMessage(fixture.plan.hub(), message, out);
    }

    /** Completes the newest future that the worker waits for. */
    private void completeFuture() {
        worker.onTimer(out.awaited.get(out.awaited.size() - 1), out);
    }

    @Test
    void answersOnceHoweverOftenItIsAsked() {
        receive(first);
        receive(first);
        completeFuture();
        receive(first);
        assertThat(out.sent).isEmpty();
        assertThat(gradients.calls).containsExactly("did not count", "begin 0");

        gradients.there = true;
        completeFuture();
        Message.Uplink uplink = out.next(Message.Uplink.class);
        assertThat(uplink).has(contentsOf(fixture.answer(0, first))); // that of a worker which did not wait
        assertThat(uplink.repeatedBits()).isZero();
        completeFuture();
        assertThat(out.sent).isEmpty();
        receive(first);
        assertThat(out.next(Message.Uplink.class)).has(contentsOf(uplink));
    }

    /** Without a heartbeat the server would resend the whole request. */
    @Test
    void saysNowAndThenThatItIsAtWork() {
        receive(first);
        Timer timer = out.timers.get(0);
        worker.onTimer(timer, out);
        assertThat(out.next(Message.Heartbeat.class)).isEqualTo(new Message.Heartbeat(0, ServerFixture.RETRY));
        worker.onTimer(timer, out);
        assertThat(out.next(Message.Heartbeat.class)).isEqualTo(new Message.Heartbeat(0, 2 * ServerFixture.RETRY));
        assertThat(out.delays).containsExactly(ServerFixture.RETRY / 2, ServerFixture.RETRY, 2 * ServerFixture.RETRY);

        receive(later(4));
        worker.onTimer(timer, out);
        assertThat(out.sent).as("that round is over").isEmpty();
        gradients.there = true;
        completeFuture();
        out.next(Message.Uplink.class);
        worker.onTimer(out.timers.get(3), out);
        assertThat(out.sent).as("it has answered").isEmpty();
    }

    @Test
    void leavesAStepForThatOfANewerRound() {
        receive(first);
        receive(later(4));
        assertThat(gradients.calls).containsExactly("did not count", "begin 0", "did not count", "begin 4");
        gradients.there = true;
        worker.onTimer(out.awaited.get(0), out);
        assertThat(out.sent).as("the news are of the round before").isEmpty();
        completeFuture();
        assertThat(out.next(Message.Uplink.class).round()).isEqualTo(4);
        assertThat(out.reports).isEmpty();
    }

    /** The next downlink acknowledges nothing. */
    private Message.Downlink later(long round) {
        List<CatchUp> offers = first.offers();
        return new Message.Downlink(
                first.term(), first.incarnation(), round, first.coins(), Message.Downlink.NONE, offers, first.digest());
    }

    @Test
    void declinesARoundAndSaysWhy() {
        gradients.reason = "its process has died three times";
        receive(first);
        assertThat(out.next(Message.NodeFailure.class).reason()).isEqualTo("its process has died three times");
        Message.Uplink declined = out.next(Message.Uplink.class);
        assertThat(declined.increments()).isEmpty();
        assertThat(out.lastIncident().kind()).isEqualTo(Kind.DECLINED);
        assertThat(out.lastIncident().detail()).isEqualTo("its process has died three times");

        gradients.reason = null;
        gradients.there = true;
        receive(later(1));
        assertThat(out.next(Message.Uplink.class).increments()).hasSize(1);
        assertThat(gradients.calls).containsExactly("did not count", "begin 0", "did not count", "begin 1");
    }

    /** A server that may have missed the reply retries, and gets an answer without a payload. */
    @Test
    void leavesAndSaysWhy() {
        gradients.reason = "its loop has come to its end";
        gradients.outcome = Report.Outcome.STOPPED;
        Message.NodeFailure left = new Message.NodeFailure(Report.Outcome.STOPPED, gradients.reason);
        receive(first);
        assertThat(out.next(Message.NodeFailure.class)).isEqualTo(left);
        assertThat(out.sent).isEmpty();
        assertThat(out.reports).isEmpty();
        receive(first);
        assertThat(out.next(Message.NodeFailure.class)).isEqualTo(left);
        assertThat(out.next(Message.Uplink.class).increments()).isEmpty();
    }

    /** A waiting worker's checkpoint is that of a worker that has not received the request. */
    @Test
    void takesTheStepAnewInAnotherProcess() throws DecodeException {
        receive(first);
        SavedState state = worker.save();
        ManualGradients others = new ManualGradients();
        others.there = true;
        WorkerNode next = new WorkerNode(fixture.method, fixture.plan, 0, others, 0, false, new SharedScratch());
        next.restore(state, List.of());
        next.onMessage(fixture.plan.hub(), first, out);
        assertThat(out.next(Message.Uplink.class)).has(contentsOf(fixture.answer(0, first)));
    }

    @Test
    void forgetsTheStepWhenItJoinsAnew() {
        receive(first);
        receive(new Message.Downlink(
                first.term(), first.incarnation() + 1, 1, 0, Message.Downlink.NONE, first.offers(), 0));
        out.next(Message.Join.class);
        gradients.there = true;
        completeFuture();
        assertThat(out.sent).isEmpty();
        assertThat(gradients.calls).endsWith("did not count");
    }
}
