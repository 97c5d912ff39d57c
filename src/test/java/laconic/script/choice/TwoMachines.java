package laconic.script.choice;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import laconic.compress.BlockSigns;
import laconic.node.event.MeasuredLinks;
import laconic.node.event.RunEvent;
import laconic.node.slice.SliceLayout;

/** A model of two machines and their hub's calibration. An exchange takes a latency plus its bits divided by the link's rate. */
final class TwoMachines {

    static final int PARAMETERS = 125_000_000;

    double seconds;
    double latency = 0.02;
    double rate = 100e6;
    double step = 0.25;
    double pausePerModel = 0.05;
    double extraPause;
    long round;
    double longestExchange;
    int disagreements;
    int smallestRounds;
    boolean stepless;
    /** An exchange takes up to this share more or less. */
    double jitter;
    /** This share of the exchanges takes a second longer, as after a lost packet. */
    double stalls;

    /** The bits of a message that take no time. */
    double burst;

    final Random random = new Random(1);
    final BitSet lost = new BitSet();
    final List<String> announced = new ArrayList<>();
    final List<String> told = new ArrayList<>();
    final List<SettingsSchedule> machines = new ArrayList<>(List.of(machine(), machine()));

    Calibration hub = hub(0);

    static SettingsSchedule machine() {
        return new SettingsSchedule(SliceLayout.equal(2, 2), PARAMETERS, UplinkFactors.NONE, true);
    }

    static Calibration hub(long process) {
        return new Calibration(ServerRule.mean(2), SliceLayout.equal(2, 2), PARAMETERS, UplinkFactors.NONE, process);
    }

    /** A worker's note, and the next boards. */
    private void onRound(int worker, RoundSettings.Times times) {
        Optional.ofNullable(machines.get(worker).onRound(worker, times)).ifPresent(news -> told.add(news.text()));
        if (hub.onTimings(worker, machines.get(worker).take(worker), false, (long) (seconds * 1e9))
                instanceof RunEvent.Chosen chosen) {
            announced.add(chosen.keys());
        }
        IntStream.of(0, 1)
                .filter(each -> !lost.get(each))
                .forEach(each -> machines.get(each).follow(hub.decision()));
    }

    void expectLink(double measured) {
        machines.get(0).expectLinks(() -> new MeasuredLinks(measured, measured, Double.NaN, latency));
    }

    AutomaticChoice at(int machine) {
        SettingsSchedule settings = machines.get(machine);
        int bits = settings.compressor(round) instanceof BlockSigns signs ? signs.bits() : 32;
        return new AutomaticChoice(settings.steps(round), settings.fragments(round), bits);
    }

    private double exchange(AutomaticChoice choice) {
        double bits = choice.bits() == 32 ? 32 : choice.bits() * 17 / 16.0;
        return latency + Math.max(0, bits * PARAMETERS / choice.fragments() - burst) / rate;
    }

    /** Returns the settings of the last round. Worker 0 reports earlier than worker 1, so its exchanges look longer. */
    AutomaticChoice train(double duration) {
        AutomaticChoice choice = null;
        for (double end = seconds + duration; seconds < end; round++) {
            choice = at(lost.get(1) ? 0 : 1);
            disagreements += lost.get(0) || choice.equals(at(0)) ? 0 : 1;
            smallestRounds += choice.fragments() > 60_000 ? 1 : 0;
            double exchange = exchange(choice) * (1 + jitter * (2 * random.nextDouble() - 1));
            exchange += stalls > 0 && random.nextDouble() < stalls ? 1 : 0;
            int steps = stepless ? 0 : Math.max(choice.steps(), (int) Math.ceil(exchange / step));
            longestExchange = Math.max(longestExchange, exchange);
            seconds += Math.max(exchange, steps * step);
            for (int worker = lost.get(1) ? 0 : 1; worker >= (lost.get(0) ? 1 : 0); worker--) {
                double waited = worker == 0 && !lost.get(1) ? step / 2 : 0;
                onRound(
                        worker,
                        new RoundSettings.Times(
                                round,
                                steps,
                                steps * step,
                                pausePerModel / choice.fragments() + extraPause,
                                exchange + waited));
            }
        }
        return choice;
    }

    AutomaticChoice oneRound() {
        return train(1e-9);
    }

    /** The rounds without steps until a whole turn has had the same fragments, as in {@code run.average()}. */
    int roundsOfMeeting() {
        stepless = true;
        long began = round;
        for (int fragments = 0, unsent = 1; unsent > 0; unsent--) {
            int now = oneRound().fragments();
            unsent = now == fragments ? unsent : now;
            fragments = now;
        }
        stepless = false;
        return (int) (round - began);
    }

    /** The share of the time in which the link carries the model. */
    double linkShare(AutomaticChoice choice) {
        return (exchange(choice) - latency) / (choice.steps() * step);
    }
}
