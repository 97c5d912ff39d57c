package laconic.actor.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import laconic.node.Column;
import laconic.node.Gradients;
import laconic.node.Message;
import laconic.node.Node;
import laconic.node.NodeFactory;
import laconic.node.Outbox;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.Timer;
import laconic.node.WatchedGradients;
import laconic.node.server.Participations;
import laconic.objective.Problem;
import org.junit.jupiter.api.Test;

/** Tests server and gossip runs on actors inside one JVM against a plain loop. */
public class EmbeddedRunTest {

    private static final long THREAD_END_MILLIS = 30_000;

    private final Problem problem = Programs.logistic(Programs.synthetic(), 7);

    @Test
    void serverRunEndsAtTheModelOfThePlainLoop() throws Exception {
        NodeFactory mcm = Programs.mcm(problem, 5, 300, 50, Participations.full(7));
        assertThat(inActors(7, mcm))
                .containsExactlyElementsOf(Programs.inLoop(7, mcm).stream()
                        .map(EmbeddedRunTest::timeless)
                        .toList());
    }

    @Test
    void gossipRunEndsAtTheModelOfThePlainLoop() throws Exception {
        NodeFactory choco = Programs.choco(problem, 300, 50);
        assertThat(inActors(7, choco))
                .containsExactlyElementsOf(Programs.inLoop(7, choco).stream()
                        .map(EmbeddedRunTest::timeless)
                        .toList());
    }

    /** There are more accelerators than threads, and none is done before all are at work. */
    @Test
    void keepsMoreAcceleratorsBusyThanItHasThreads() throws Exception {
        int n = 1 + Runtime.getRuntime().availableProcessors();
        NodeFactory mcm = Programs.mcm(Programs.logistic(Programs.synthetic(), n), 5, 20, 5, Participations.full(n));
        List<Runnable> atWork = new ArrayList<>();
        NodeFactory elsewhere = (number, process, returning, watch) ->
                mcm.start(number, process, returning, source -> watch.apply(new Accelerator(source, n, atWork)));
        assertThat(Programs.digest(inActors(n, elsewhere))).isEqualTo(Programs.digest(Programs.inLoop(n, mcm)));
    }

    /** Computes a worker's gradients, and is done when all are at work. */
    private static final class Accelerator extends WatchedGradients {

        private final int all;
        private final List<Runnable> atWork;
        private boolean asked;

        Accelerator(Gradients source, int all, List<Runnable> atWork) {
            super(source);
            this.all = all;
            this.atWork = atWork;
        }

        @Override
        public boolean gradient(double[] x, double[] into) {
            asked = !asked;
            return !asked && source.gradient(x, into);
        }

        @Override
        public void whenDone(Runnable callback) {
            synchronized (atWork) {
                atWork.add(callback);
                if (atWork.size() == all) {
                    atWork.forEach(Runnable::run);
                    atWork.clear();
                }
            }
        }
    }

    @Test
    void gossipWithoutAGlobalRoundEnds() throws Exception {
        assertSettled(inActors(7, Programs.asynchronousChoco(problem, Programs.after(300, 50))));
    }

    /** It stops by rounds, no peer was further ahead than allowed, and nothing was sent again. */
    public static void assertSettled(List<Report> reports) {
        assertThat(reports.get(reports.size() - 1))
                .isInstanceOfSatisfying(
                        Report.Finished.class, end -> assertThat(end.reason()).isEqualTo("rounds"));
        List<Row> rows = reports.stream()
                .filter(Report.Evaluated.class::isInstance)
                .map(report -> ((Report.Evaluated) report).row())
                .toList();
        assertThat(rows.get(rows.size() - 1).round()).isEqualTo(300);
        assertThat(rows.get(rows.size() - 1).loss()).isLessThan(rows.get(0).loss());
        assertThat(rows).allMatch(row -> row.stalenessMax() <= 8 && row.resyncs() == 0);
    }

    @Test
    void exceptionOfANodeEndsTheRun() {
        NodeFactory broken = withNode(3, new Node() {
            @Override
            public void onStart(Outbox out) {}

            @Override
            public void onMessage(int from, Message message, Outbox out) {
                throw new IllegalStateException("worker 3 is broken");
            }
        });
        assertThatThrownBy(() -> EmbeddedRun.run(7, broken, report -> {}))
                .isExactlyInstanceOf(IllegalStateException.class)
                .hasMessage("worker 3 is broken");
    }

    @Test
    void errorOfANodeEndsTheRun() {
        NodeFactory broken = withNode(0, new Node() {
            @Override
            public void onStart(Outbox out) {
                throw new StackOverflowError("too deep");
            }

            @Override
            public void onMessage(int from, Message message, Outbox out) {}
        });
        assertThatThrownBy(() -> EmbeddedRun.run(7, broken, report -> {}))
                .isExactlyInstanceOf(StackOverflowError.class)
                .hasMessage("too deep");
    }

    @Test
    void exceptionOfTheConsumerEndsTheRun() {
        NodeFactory mcm = Programs.mcm(problem, 5, 300, 50, Participations.full(7));
        assertThatThrownBy(() -> EmbeddedRun.run(7, mcm, report -> {
                    throw new IllegalArgumentException("disk full");
                }))
                .isExactlyInstanceOf(IllegalArgumentException.class)
                .hasMessage("disk full");
    }

    @Test
    void interruptionEndsTheRunAndItsThreads() throws InterruptedException {
        Thread runner = Thread.currentThread();
        NodeFactory silent = withNode(7, new Node() {
            @Override
            public void onStart(Outbox out) {
                runner.interrupt();
            }

            @Override
            public void onMessage(int from, Message message, Outbox out) {}
        });
        assertThatThrownBy(() -> EmbeddedRun.run(7, silent, report -> {})).isInstanceOf(InterruptedException.class);
        assertThat(Thread.interrupted()).isFalse();
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().startsWith("laconic-laconic.dispatchers")) {
                thread.join(THREAD_END_MILLIS);
                assertThat(thread.isAlive()).as(thread.getName()).isFalse();
            }
        }
    }

    @Test
    void wakesAndReportsOfOtherNodesReachTheHub() throws Exception {
        List<Report> reports = new ArrayList<>();
        NodeFactory waking = (number, process, returning, watch) -> new Node() {
            @Override
            public void onStart(Outbox out) {
                if (number == 0) {
                    assertThat(out.wireBytes()).isZero();
                    out.report(incident("started"));
                    out.wakeAfter(1_000_000, new Timer(Timer.Cause.RETRY, 42));
                }
            }

            @Override
            public void onTimer(Timer timer, Outbox out) {
                out.report(incident("woken for " + timer.number()));
                out.send(1, new Message.Join(9));
            }

            @Override
            public void onMessage(int from, Message message, Outbox out) {
                assertThat(out.nanos()).isPositive();
                out.report(new Report.Finished(Report.Outcome.STOPPED, from + " sent " + message, new double[1]));
            }
        };
        EmbeddedRun.run(1, waking, reports::add);
        assertThat(reports)
                .usingRecursiveFieldByFieldElementComparatorIgnoringFields("nanos")
                .containsExactly(
                        incident("started"),
                        incident("woken for 42"),
                        new Report.Finished(Report.Outcome.STOPPED, "0 sent Join[nonce=9]", new double[1]));
    }

    private static Report incident(String detail) {
        return new Report.Incident(Report.Incident.Kind.LATE, 0, 0, detail);
    }

    private NodeFactory withNode(int replaced, Node by) {
        NodeFactory mcm = Programs.mcm(problem, 5, 300, 50, Participations.full(7));
        return (number, process, returning, watch) ->
                number == replaced ? by : mcm.start(number, process, returning, watch);
    }

    private static List<Report> inActors(int n, NodeFactory processes) throws InterruptedException {
        List<Report> reports = new ArrayList<>();
        EmbeddedRun.run(n, processes, report -> reports.add(timeless(report)));
        return reports;
    }

    /** The report without the host's clock and byte counter. */
    public static Report timeless(Report report) {
        if (report instanceof Report.Evaluated evaluated) {
            return new Report.Evaluated(evaluated.row().set(Column.TIME_S, 0).set(Column.WIRE_BYTES, 0));
        }
        return report;
    }
}
