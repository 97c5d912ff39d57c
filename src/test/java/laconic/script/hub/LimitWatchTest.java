package laconic.script.hub;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntUnaryOperator;
import laconic.node.event.Limit;
import laconic.node.event.LoopProgress;
import laconic.node.event.LoopProgress.Field;
import laconic.node.event.MeasuredLinks;
import laconic.node.event.WorkerNames;
import laconic.script.choice.AutomaticChoice;
import laconic.script.choice.ChosenRound;
import laconic.script.choice.Measurement;
import org.junit.jupiter.api.Test;

/** An exchange takes 1 s, and has 8 Mbit on a link. */
class LimitWatchTest {

    private final List<Limit> told = new ArrayList<>();
    private final LimitWatch watch = new LimitWatch(event -> told.add((Limit) event));
    private double[] busy = {0.8, 0.8, 0.8, 0.8};
    private double rate = 10e6;
    private double roundTrip = 0.02;
    private double pause;
    private int fragments = 10;
    private int onlyHost;
    private IntUnaryOperator machineOf = worker -> worker;
    private int slowUplink = -1;
    private int limited = -1;

    private List<String> causesAfter(int reports) {
        List<LoopProgress.Line> lines = new ArrayList<>();
        for (int worker = 0; worker < busy.length; worker++) {
            double uplink = worker == slowUplink ? rate / 10 : limited < 0 || worker == limited ? rate : 10 * rate;
            watch.hear(
                    worker,
                    new WorkerNames.Name("m" + machineOf.applyAsInt(worker), null),
                    new MeasuredLinks(rate, rate, uplink, roundTrip));
            lines.add(new LoopProgress.Line()
                    .set(Field.WORKER, worker)
                    .set(Field.WINDOW_S, 20)
                    .set(Field.LINK_BUSY_SHARE, busy[worker]));
        }
        Measurement measured = new Measurement(new AutomaticChoice(1, fragments, 1), 1, 0, 1, 1, pause, false);
        for (int k = 0; k < reports; k++) {
            watch.onReport(new LoopProgress(lines), new ChosenRound(measured, 8e6, onlyHost));
        }
        return told.stream().map(Limit::cause).toList();
    }

    @Test
    void equallyBusyLinksToOneServerShareItsLink() {
        assertThat(causesAfter(20)).containsExactly("first_link");
        assertThat(told.get(0).text()).contains("30 Mbit/s", "--listen");
    }

    @Test
    void theIdleLinksOfTheServersOwnWorkersMakeNoOtherLinkSlow() {
        machineOf = worker -> Math.max(0, worker - 3);
        busy = new double[] {0, 0, 0, 0, 0.8, 0.8, 0.8};
        assertThat(causesAfter(20)).containsExactly("first_link");
    }

    @Test
    void aBusierLinkIsNamed() {
        busy = new double[] {0.4, 0.4, 0.8, 0.4};
        assertThat(causesAfter(20)).containsExactly("slow_link");
        assertThat(told.get(0).text()).contains("worker 2 is busy for 80 % of the time, and the others for 40 %");
    }

    @Test
    void aLinkThatHasBecomeSlowIsNamedDespiteItsMeasuredRate() {
        rate = 1e9;
        busy = new double[] {0.1, 0.1, 0.1, 0.9};
        assertThat(causesAfter(20)).containsExactly("slow_link");
        assertThat(told.get(0).text()).contains("worker 3");
    }

    @Test
    void aLinkThatWasMeasuredAsSlowIsNamedAlthoughAllSeemBusy() {
        limited = 2;
        assertThat(causesAfter(20)).containsExactly("slow_link");
        assertThat(told.get(0).text()).contains("worker 2");
    }

    @Test
    void aSlowUplinkHoldsNobodyUp() {
        busy = new double[] {0.2, 0.2, 0.9, 0.2};
        slowUplink = 2;
        assertThat(causesAfter(20)).containsExactly("first_link");
    }

    @Test
    void severalServersGetNoAdviceAboutTheFirst() {
        onlyHost = -1;
        assertThat(causesAfter(20)).containsExactly("links");
        assertThat(told.get(0).text())
                .startsWith("An exchange takes 1000 ms. Its bits need 800 ms at the 10 Mbit/s that were measured");
    }

    @Test
    void theWorkersOfASecondMachineShareItsLink() {
        rate = 20e6;
        machineOf = worker -> worker / 2;
        assertThat(causesAfter(20)).containsExactly("links");
    }

    @Test
    void timeThatTheLinksDoNotExplainIsTheProcessors() {
        rate = 20e6;
        assertThat(causesAfter(20)).containsExactly("processor");
        assertThat(told.get(0).text()).contains("the links explain only 420 ms");
    }

    @Test
    void aLongPauseIsTheProcessors() {
        pause = 0.3;
        assertThat(causesAfter(20)).containsExactly("processor");
    }

    @Test
    void distanceIsNotTakenForTheProcessor() {
        rate = 1e9;
        roundTrip = 0.7;
        assertThat(causesAfter(20)).containsExactly("round_trip");
        assertThat(told.get(0).text()).contains("700 ms");
    }

    @Test
    void anExchangeThatKeepsUpIsNoLimit() {
        fragments = 1;
        assertThat(causesAfter(20)).containsExactly("steps");
    }

    @Test
    void withoutRatesNothingIsGuessed() {
        rate = Double.NaN;
        assertThat(causesAfter(20)).isEmpty();
    }

    @Test
    void onlyALastingChangeIsAnnounced() {
        assertThat(causesAfter(1)).isEmpty();
        causesAfter(20);
        pause = 0.3;
        assertThat(causesAfter(6)).containsExactly("first_link");
        assertThat(causesAfter(1)).containsExactly("first_link", "processor");
    }
}
