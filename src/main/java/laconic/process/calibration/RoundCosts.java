package laconic.process.calibration;

/**
 * A linear model of a round's times, in seconds, as functions of the size of its messages.
 *
 * @param step one step of the script
 * @param exchange an exchange of empty messages: latency, headers and Laconic's own work
 * @param exchangePerLoad the extra time of an exchange for each unit of {@link AutomaticChoice#load}
 * @param pause the loop's pause in a round with empty messages
 * @param pausePerModel the extra pause to copy and merge the whole model
 */
public record RoundCosts(double step, double exchange, double exchangePerLoad, double pause, double pausePerModel) {

    /**
     * Fits the model to two measurements. The first has the smaller messages. Delays by lost packets count as a fixed cost: smaller messages
     * would not avoid them.
     */
    static RoundCosts through(Measurement small, Measurement large, double step) {
        double perLoad = slope(
                large.quickest() - small.quickest(),
                large.choice().load() - small.choice().load());
        double perModel = slope(
                large.pause() - small.pause(),
                1.0 / large.choice().fragments() - 1.0 / small.choice().fragments());
        return new RoundCosts(
                step,
                Math.max(0, large.exchange() - perLoad * large.choice().load()),
                perLoad,
                Math.max(0, large.pause() - perModel / large.choice().fragments()),
                perModel);
    }

    private static double slope(double rise, double run) {
        return rise > 0 && run > 0 ? rise / run : 0;
    }
}
