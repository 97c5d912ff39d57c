package laconic.script.hub;

import laconic.node.Effort;
import laconic.script.message.LinkClock;
import laconic.script.message.Note;
import laconic.script.message.TimeSpent;
import laconic.script.message.TimeSpent.Figure;

/**
 * What one worker has measured over some rounds. A share is one of that worker's time.
 *
 * @param machine null if all workers run in one process
 * @param roundTrip the seconds of the shortest call to the hub; NaN for none
 */
record Workload(int worker, String machine, TimeSpent spent, Effort effort, LinkClock.Bits bits, double roundTrip) {

    /** A server's answers are at least this share of what its worker sends. */
    private static final double ANSWERS = 0.1;

    static Workload of(int worker, String machine, Note.Meter meter) {
        return new Workload(
                worker, machine, meter.spent(), meter.effort(), meter.link().bits(), meter.roundTrip());
    }

    Workload plus(Workload later) {
        return new Workload(
                worker,
                later.machine,
                spent.plus(later.spent),
                effort.plus(later.effort),
                bits.plus(later.bits),
                Double.isNaN(roundTrip) || later.roundTrip < roundTrip ? later.roundTrip : roundTrip);
    }

    boolean hasTrained() {
        return !spent.isEmpty() && spent.get(Figure.STEPS) > 0 && effort.nanos() > 0;
    }

    boolean serves() {
        return bits.sent() - bits.uplinks() > ANSWERS * bits.sent();
    }

    double stepSeconds() {
        return spent.train() / spent.get(Figure.STEPS);
    }

    double roundSeconds() {
        return loopSeconds() / spent.rounds();
    }

    double roundSteps() {
        return spent.get(Figure.STEPS) / spent.rounds();
    }

    double turnSteps() {
        return spent.get(Figure.STEPS) / spent.get(Figure.TURNS);
    }

    double trainShare() {
        return spent.train() / loopSeconds();
    }

    double heldShare() {
        return spent.held() / loopSeconds();
    }

    double copyShare() {
        return spent.status().getOrDefault(Figure.COPIED, 0.0) / loopSeconds();
    }

    private double loopSeconds() {
        return spent.train() + spent.waiting();
    }

    /** The share in which the node's thread was busy. An event counts when it ends, so the sum can exceed the time. */
    double busyShare() {
        return Math.min(1, (double) effort.busyNanos() / effort.nanos());
    }

    /** The part of {@link #busyShare} in which the thread had a core. */
    double coreShare() {
        return (double) effort.coreNanos() / effort.busyNanos();
    }

    /** In bits a second, as the next one. */
    double sent() {
        return 8e9 * effort.sentBytes() / effort.nanos();
    }

    double received() {
        return 8e9 * effort.receivedBytes() / effort.nanos();
    }
}
