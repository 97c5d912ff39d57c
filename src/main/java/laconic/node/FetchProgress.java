package laconic.node;

import java.util.Locale;

/**
 * How far a worker has got that catches up with the model.
 *
 * @param share of the model, from 0 to 1
 * @param isHopeless whether the model changes faster than the worker's link carries it
 */
public record FetchProgress(double share, long bytes, double seconds, boolean isHopeless) {

    public String text() {
        double rate = Byte.SIZE * bytes / 1e6 / seconds;
        if (isHopeless) {
            return String.format(
                    Locale.ROOT,
                    "cannot catch up: the model changes faster than its %.1f Mbit/s carry it."
                            + " Stop the first machine, and start all machines together with --members set to their number",
                    rate);
        }
        return String.format(
                Locale.ROOT,
                "catches up with the model: %.0f %%, %.0f MB at %.1f Mbit/s, about %.0f s left",
                100 * share,
                bytes / 1e6,
                rate,
                seconds * (1 - share) / share);
    }
}
