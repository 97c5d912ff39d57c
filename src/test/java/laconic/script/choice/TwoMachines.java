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

/**
 * A model of two machines and their hub's calibration. An exchange takes a latency, the processors' work, and the way of its bits.
 * Either both machines serve half of the model, or the first one serves all. A loop reports only at the end of a step.
 */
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

    /** The seconds for which the processors work on an entry. */
    double work;
    /** The steps from a loop's copy to its report. */
    int lag;

    /** The rounds so far whose fragments differ from those of the round before. */
    int changes;

    /** The sums over all rounds so far. */
    double steps;

    double turns;
    double paused;
    double transferred;
    /** Each round's steps times the steps that its updates wait until they are merged. */
    double delays;

    /** If set, the machines take these settings in place of the hub's. */
    AutomaticChoice fixed;

    private final int parameters;
    private final SliceLayout layout;
    private AutomaticChoice last = new AutomaticChoice(1, 0, 1);
    private double copiedAt;
    private double reportedAt;
    private double answeredAt;

    final Random random = new Random(1);
    final BitSet lost = new BitSet();
    final List<String> announced = new ArrayList<>();
    final List<String> told = new ArrayList<>();
    final List<SettingsSchedule> machines = new ArrayList<>();

    Calibration hub;

    TwoMachines() {
        this(PARAMETERS, 2, 1);
    }

    /** @param parts of each host's slice */
    TwoMachines(int parameters, int hosts, int parts) {
        this.parameters = parameters;
        layout = SliceLayout.equal(hosts, 2).inParts(parts);
        machines.addAll(List.of(machine(), machine()));
        hub = hub(0);
    }

    SettingsSchedule machine() {
        return new SettingsSchedule(layout, parameters, UplinkFactors.NONE, true);
    }

    Calibration hub(long process) {
        return new Calibration(ServerRule.mean(2), layout, parameters, UplinkFactors.NONE, process);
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

    /** The measured rate follows the link, but is only this share of the true one. Below a half, the link has never been full. */
    void followLink(double share) {
        machines.get(0)
                .expectLinks(
                        () -> new MeasuredLinks(share * rate, share * rate, Double.NaN, latency, share >= 0.5, false));
    }

    AutomaticChoice at(int machine) {
        SettingsSchedule settings = machines.get(machine);
        int bits = settings.compressor(round) instanceof BlockSigns signs ? signs.bits() : 32;
        return new AutomaticChoice(settings.steps(round), settings.fragments(round), bits, settings.overlaps(round));
    }

    /** The seconds of a round's bits in one direction. */
    private double transfer(AutomaticChoice choice) {
        double bits = choice.bits() == 32 ? 32 : choice.bits() * 17 / 16.0;
        return Math.max(0, bits * parameters / choice.fragments() - burst) / rate;
    }

    /** Returns the settings of the last round. */
    AutomaticChoice train(double duration) {
        for (double end = seconds + duration; seconds < end; round++) {
            AutomaticChoice choice = fixed == null ? at(lost.get(1) ? 0 : 1) : fixed;
            disagreements += lost.get(0) || choice.equals(at(0)) ? 0 : 1;
            smallestRounds += choice.fragments() > 60_000 ? 1 : 0;
            changes += choice.fragments() == last.fragments() ? 0 : 1;
            takeRound(choice);
            last = choice;
        }
        return last;
    }

    /** Worker 0 reports earlier than worker 1, so its exchanges look longer. */
    private void takeRound(AutomaticChoice choice) {
        double noise = 1 + jitter * (2 * random.nextDouble() - 1);
        double stall = stalls > 0 && random.nextDouble() < stalls ? 1 : 0;
        double transfer = transfer(choice);
        int parts = layout.parts();
        boolean isStar = layout.count() == parts;
        double passes = work * layout.widest(parameters) / choice.fragments();
        double exchange = (latency + transfer + (isStar ? transfer / parts : 0) + passes) * noise + stall;
        double ofPart = latency + ((isStar ? 2 : 1) * transfer + passes) / parts;
        double busy = Math.max(Math.max(transfer, passes), ofPart) * noise + stall;
        double pause = pausePerModel / choice.fragments() + extraPause;
        int taken = stepless ? 0 : Math.max(choice.steps(), (int) Math.floor((seconds - copiedAt) / step + 1e-9) + 1);
        copiedAt = (stepless ? seconds : copiedAt + taken * step) + pause;
        boolean hasLeft = choice.overlaps() && last.overlaps();
        double left = reportedAt;
        reportedAt = copiedAt + (stepless ? 0 : lag * step);
        answeredAt = hasLeft ? Math.max(answeredAt + busy, left + exchange) : reportedAt + exchange;
        double period = Math.max(answeredAt, reportedAt) - seconds;
        seconds += period;
        longestExchange = Math.max(longestExchange, exchange);
        steps += taken;
        turns += 1.0 / choice.fragments();
        paused += pause;
        transferred += transfer;
        delays += (double) taken * taken * (hasLeft ? 2 : 1);
        for (int worker = lost.get(1) ? 0 : 1; fixed == null && worker >= (lost.get(0) ? 1 : 0); worker--) {
            double waited = seconds - reportedAt + (worker == 0 && !lost.get(1) && lag == 0 ? step / 2 : 0);
            onRound(worker, new RoundSettings.Times(round, taken, taken * step, pause, waited, period));
        }
    }

    /** What has happened in some seconds: the sync interval and the delay in steps, and the shares of the time. */
    record Period(double interval, double delay, double linkShare, double pauseShare, int changes) {

        /** As the choice weighs signs. */
        double lateness() {
            return 1.5 * interval + 3 * delay;
        }
    }

    Period measure(double duration) {
        double began = seconds;
        steps = turns = paused = transferred = delays = changes = 0;
        train(duration);
        return new Period(
                steps / turns, delays / steps, transferred / (seconds - began), paused / (steps * step), changes);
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

    /** The share of the time in which the link carries the model, if no round is late. */
    double linkShare(AutomaticChoice choice) {
        return transfer(choice) / (choice.steps() * step);
    }
}
