package laconic.script.hub;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import laconic.node.Effort;
import laconic.node.event.Limit;
import laconic.node.event.MeasuredLinks;
import laconic.node.event.WorkerNames;
import laconic.script.message.LinkClock;
import laconic.script.message.Note;
import laconic.script.message.TimeSpent;
import laconic.script.message.TimeSpent.Figure;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Four machines, of which the first serves the model. Each of the others sends and receives 9 Mbit/s. At first nothing is full. */
class LimitWatchTest {

    private static final double REPORT_SECONDS = 5;

    /** Rates are in Mbit/s, and the other figures are seconds or shares of the time. */
    private static final class Worker {
        private String machine;
        private boolean serves;
        private double step = 0.1;
        private double held;
        private double copied = 0.02;
        private double busy = 0.1;
        private double core = 1;
        private double roundTrip = 0.02;
        private double traffic = 9;
        private double uplink = 100;
        private double downlink = 100;
        private boolean isLowerBound;
        private boolean hasSlowUplink;

        void setLink(double rate) {
            uplink = rate;
            downlink = rate;
        }
    }

    private final List<Limit> told = new ArrayList<>();
    private final List<Worker> workers = new ArrayList<>();
    private final LimitWatch watch = new LimitWatch(event -> told.add((Limit) event));
    private double round = 0.5;
    private int fragments = 10;
    private double seriesShare;
    private boolean hasChosen = true;
    private boolean ownPace = true;

    LimitWatchTest() {
        for (int k = 0; k < 4; k++) {
            workers.add(new Worker());
            workers.getLast().machine = "m" + k;
        }
        first().serves = true;
        first().traffic = 27;
        first().roundTrip = 0;
    }

    private Worker first() {
        return workers.getFirst();
    }

    /** The others are measured with their shares of that link. */
    private void setServersLink(double rate) {
        first().setLink(rate);
        others(each -> each.setLink(rate / 3));
    }

    private void others(Consumer<Worker> change) {
        workers.stream().skip(1).forEach(change);
    }

    private List<String> causesAfter(int reports) {
        for (int k = 0; k < reports; k++) {
            for (Worker each : workers) {
                watch.hear(workers.indexOf(each), new WorkerNames.Name(each.machine, null), meter(each));
                watch.hear(workers.indexOf(each), links(each));
            }
            watch.onReport(hasChosen, seriesShare, ownPace);
        }
        return told.stream().map(Limit::cause).toList();
    }

    private MeasuredLinks links(Worker worker) {
        double scale = worker.isLowerBound ? Double.POSITIVE_INFINITY : 1e6;
        double slowestDownlink = worker.hasSlowUplink ? 10 * worker.uplink : worker.uplink;
        return new MeasuredLinks(Double.NaN, 1e6 * slowestDownlink, 1e6 * worker.uplink, 0)
                .with(new MeasuredLinks.Capacity(scale * worker.uplink, scale * worker.downlink));
    }

    private Note.Meter meter(Worker worker) {
        long rounds = Math.round(REPORT_SECONDS / round);
        double waiting = REPORT_SECONDS * (worker.held + worker.copied);
        double train = REPORT_SECONDS - waiting;
        Map<Figure, Double> figures = Map.of(
                Figure.STEPS,
                train / worker.step,
                Figure.TURNS,
                (double) rounds / fragments,
                Figure.HELD,
                REPORT_SECONDS * worker.held,
                Figure.COPIED,
                REPORT_SECONDS * worker.copied);
        long nanos = Math.round(1e9 * REPORT_SECONDS);
        long bits = Math.round(1e6 * worker.traffic * REPORT_SECONDS);
        long busy = Math.round(nanos * worker.busy);
        return new Note.Meter(
                new TimeSpent(rounds, train, waiting, 0, figures),
                new Effort(nanos, busy, Math.round(busy * worker.core), bits / 8, bits / 8),
                new LinkClock.Reading(0, Map.of(), new LinkClock.Bits(bits, worker.serves ? 0 : bits, bits)),
                worker.roundTrip,
                List.of());
    }

    private void assertAdvice(String cause, String... words) {
        assertThat(causesAfter(20)).containsExactly(cause);
        assertThat(told.getFirst().text()).contains(words);
    }

    private void assertSilence() {
        assertThat(causesAfter(20)).isEmpty();
    }

    @Test
    void aRunInWhichNothingIsFullGetsNoAdvice() {
        assertSilence();
    }

    @Test
    void linksThatAreAllFullAtOneServerDoNotShowWhichEndIsNarrow() {
        setServersLink(30);
        assertAdvice("first_link", "together they carry 27 Mbit/s", "90 %", "If the server's own line is no faster");
    }

    @Test
    void oneMachinesUplink() {
        workers.get(2).uplink = 10;
        assertAdvice("slow_link", "The uplink of worker 2", "9 of 10 Mbit/s", "more than 27 % full");
    }

    @Test
    void oneMachinesDownlink() {
        workers.get(3).downlink = 10;
        assertAdvice("slow_link", "The downlink of worker 3", "a faster downlink");
    }

    @Test
    void theLinksOfSomeMachines() {
        workers.get(1).setLink(10);
        workers.get(3).setLink(11);
        assertAdvice("links", "The links of workers 1 and 3", "9 of 10 Mbit/s");
    }

    @Test
    void severalServersGetNoAdviceToOpenPorts() {
        workers.forEach(each -> {
            each.serves = true;
            each.traffic = 90;
        });
        assertAdvice("links", "All links", "90 of 100 Mbit/s");
        assertThat(told.getFirst().text()).doesNotContain("--listen");
    }

    @Test
    void theWorkersOfOneMachineShareItsLink() {
        others(each -> {
            each.machine = "m1";
            each.downlink = 30;
        });
        assertAdvice("links", "The link from worker 0 to worker 1", "27 of 30 Mbit/s");
    }

    @Test
    void withFewPartsTheDirectionsWorkByTurns() {
        workers.get(1).setLink(20);
        assertSilence();

        seriesShare = 0.5;
        assertSilence();

        seriesShare = 1;
        assertAdvice("slow_link", "The link of worker 1", "9 of 20 Mbit/s", "busy for 90 % of the time");
    }

    @Test
    void aSlowUplinkHoldsNobodyUp() {
        workers.get(2).uplink = 10;
        workers.get(2).hasSlowUplink = true;
        assertSilence();
    }

    @Test
    void aLowerBoundShowsNoFullLink() {
        workers.get(2).setLink(9);
        workers.get(2).isLowerBound = true;
        assertSilence();

        first().busy = 0.6;
        assertAdvice("processor", "60 %");
    }

    @Test
    void withoutRatesOnlyAFullProcessorIsNamed() {
        workers.forEach(each -> each.setLink(Double.NaN));
        first().busy = 0.6;
        assertSilence();

        first().busy = 0.8;
        assertAdvice("processor", "80 %");
    }

    @Test
    void theServersProcessor() {
        first().busy = 0.9;
        assertAdvice("processor", "The processor of the server, at worker 0,", "90 %", "--listen");
    }

    @Test
    void anotherMachinesProcessor() {
        workers.get(2).busy = 0.9;
        assertAdvice("processor", "The processor of worker 2", "faster cores");
    }

    @Test
    void aThreadThatWaitsForACore() {
        first().busy = 0.9;
        first().core = 0.3;
        assertAdvice("processor", "a core for only 30 %", "Leave more cores");
    }

    @Test
    void equallyBusyProcessorsAreNamedTogether() {
        workers.add(new Worker());
        workers.forEach(each -> each.busy = 0.9 - 0.01 * workers.indexOf(each));
        assertAdvice("processor", "The processors of workers 0, 1, 2 and 2 more");
    }

    @Test
    void aScriptThatCopiesAsMuchAsItMay() {
        workers.get(1).copied = 0.06;
        assertSilence();

        workers.get(1).copied = 0.09;
        assertAdvice("processor", "worker 1", "pause the script for 9 %");
    }

    @Test
    void theRoundTrip() {
        workers.get(3).roundTrip = 0.35;
        assertAdvice("round_trip", "350 ms to worker 3, and a round takes 500 ms");
    }

    /** The loads of a link, a processor and the round trip. The last one exceeds 1 with two rounds in flight. */
    @ParameterizedTest
    @CsvSource({
        "0.65, 0.1,  0.04,",
        "0.69, 0.1,  0.04,",
        "0.71, 0.1,  0.04, slow_link",
        "0.9,  0.8,  0.04,",
        "0.8,  0.9,  0.04,",
        "0.95, 0.7,  0.04, slow_link",
        "0.7,  0.95, 0.04, processor",
        "0.45, 0.55, 0.04,",
        "0.3,  0.55, 0.04, processor",
        "0.3,  0.55, 0.45,",
        "0.4,  0.1,  0.55,",
        "0.9,  0.1,  1.4,  slow_link",
        "0.8,  0.8,  1.4,",
        "0.4,  0.2,  1.4,  round_trip"
    })
    void closeCalls(double link, double processor, double roundTrip, String cause) {
        workers.get(1).setLink(9 / link);
        workers.get(2).busy = processor;
        workers.get(3).roundTrip = roundTrip * round;
        assertThat(causesAfter(20)).isEqualTo(cause == null ? List.of() : List.of(cause));
    }

    @Test
    void aMachineWhoseLongStepsSetTheRound() {
        workers.get(2).step = 0.49;
        assertAdvice("slow_machine", "steps of worker 2", "490 ms, and the others' at most 100 ms", "Each round");
    }

    @Test
    void longStepsThatTheExchangeFillsAreNoLimit() {
        workers.get(2).step = 0.49;
        setServersLink(30);
        assertAdvice("first_link", "27 Mbit/s");
    }

    @Test
    void atItsOwnPaceASlowMachineWithSeveralStepsInARoundHoldsNobodyUp() {
        workers.get(2).step = 0.2;
        assertSilence();
    }

    @Test
    void withEqualStepsASlowMachineSetsThePaceWhateverIsFull() {
        ownPace = false;
        setServersLink(30);
        workers.forEach(each -> each.held = 0.49);
        workers.get(2).held = 0;
        workers.get(2).step = 0.2;
        assertAdvice("slow_machine", "worker 2", "wait for 49 %", "pace=\"own\"");
    }

    @Test
    void onlyTheSteps() {
        fragments = 1;
        workers.forEach(each -> each.step = 0.49);
        workers.get(1).step = 0.4;
        assertAdvice("steps", "98 %", "490 ms");
    }

    @Test
    void aFullLinkThatKeepsUpWithTheStepsGetsNoAdvice() {
        fragments = 1;
        workers.forEach(each -> each.step = 0.49);
        setServersLink(30);
        assertSilence();
    }

    @Test
    void oneMeasurementIsNoVerdictAndNoVerdictIsFinal() {
        setServersLink(30);
        assertThat(causesAfter(1)).isEmpty();
        assertThat(causesAfter(20)).containsExactly("first_link");

        setServersLink(300);
        first().busy = 0.9;
        assertThat(causesAfter(3)).containsExactly("first_link");
        assertThat(causesAfter(1)).containsExactly("first_link", "processor");

        first().busy = 0.1;
        assertThat(causesAfter(5)).hasSize(2);
        assertThat(causesAfter(20)).containsExactly("first_link", "processor", "unclear");
    }

    @Test
    void aLoadAtTheThresholdIsAnnouncedOnce() {
        for (int k = 0; k < 30; k++) {
            setServersLink(k % 8 < 4 ? 38 : 39);
            causesAfter(1);
        }
        assertThat(causesAfter(0)).containsExactly("first_link");
    }

    @Test
    void aCheckpointNowAndThenIsNoLimit() {
        for (int k = 1; k < 30; k++) {
            first().busy = k % 3 == 0 ? 0.9 : 0.1;
            assertThat(causesAfter(1)).isEmpty();
        }
    }

    @Test
    void aMeasurementHasEightRounds() {
        round = 2.5;
        setServersLink(30);
        assertThat(causesAfter(7)).isEmpty();
        assertThat(causesAfter(1)).containsExactly("first_link");
    }

    @Test
    void aSearchAndAWorkerWithoutStepsGiveNoMeasurement() {
        setServersLink(30);
        hasChosen = false;
        assertSilence();

        hasChosen = true;
        workers.get(1).step = Double.POSITIVE_INFINITY;
        assertSilence();
    }

    @Test
    void theLimitLeavesWithItsMachine() {
        workers.getLast().setLink(10);
        causesAfter(20);
        watch.onLost(3);
        workers.removeLast();
        assertThat(causesAfter(20)).containsExactly("slow_link", "unclear");
    }
}
