package laconic.command.rehearsal;

/**
 * One way to train in the demonstration's comparison.
 *
 * @param seconds at which the test loss was taken, rising
 * @param losses for each of these times
 * @param bytes that all machines have sent by the end
 */
record Outcome(double[] seconds, double[] losses, double bytes) {

    double lastSeconds() {
        return seconds[seconds.length - 1];
    }

    double lastLoss() {
        return losses[losses.length - 1];
    }
}
