package laconic.script.choice;

/**
 * A typical round of the settings that a run with a server has chosen.
 *
 * @param bits that the slowest link carries one after the other in an exchange, for each worker of its machine
 * @param onlyHost the worker that serves the whole model; −1 for none
 */
public record ChosenRound(Measurement measured, double bits, int onlyHost) {

    /** Whether the whole model travels during each step. */
    public boolean keepsUp() {
        AutomaticChoice choice = measured.choice();
        return choice.steps() == 1 && choice.fragments() == 1 && measured.exchangeShare() <= 1;
    }

    /** The seconds that the round needs: for its exchange, or for the steps that make up for the loop's pause. */
    public double seconds() {
        return Math.max(measured.exchange(), measured.pause() / RoundCosts.PAUSE_SHARE);
    }
}
