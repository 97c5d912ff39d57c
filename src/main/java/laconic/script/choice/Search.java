package laconic.script.choice;

import java.util.List;
import laconic.node.event.MeasuredLinks;

/** Decides from one {@link Measurement} after the other which settings a run takes next. The {@link Calibration} feeds it. */
interface Search {

    /** Whether nothing has been measured yet. */
    boolean isOpening();

    boolean hasChosen();

    /** Whether a round lasts so long that the search must do with few of them. */
    boolean hasLongSteps();

    /** What another search needs to {@link #resume} this one; empty until this one has chosen. */
    List<Measurement> result();

    /** Takes over another search's {@link #result}, and returns its choice. */
    AutomaticChoice resume(List<Measurement> result);

    default void onLinks(MeasuredLinks links) {}

    /** The settings for the next rounds, after a measurement that has ended so many seconds after the last one. */
    AutomaticChoice next(Measurement measured, double seconds);

    /** Takes the measurement of a choice that the user has not been told; null for none, or for one much like the last. */
    Measurement takeNews();
}
