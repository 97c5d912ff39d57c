package laconic.experiment;

import com.typesafe.config.ConfigObject;
import java.util.function.Function;
import laconic.method.StepSize;

/** A method's configured step size: {@code theory} (size NaN), a constant, or a schedule (null for the other two). */
public record StepConfig(double size, Part<Function<Settings, StepSize>> schedule) {
    static final StepConfig THEORY = constant(Double.NaN);

    static StepConfig constant(double size) {
        return new StepConfig(size, null);
    }

    boolean theory() {
        return Double.isNaN(size) && schedule == null;
    }

    public boolean changes() {
        return schedule != null;
    }

    /** The step size of each round; not for {@code theory}. */
    public StepSize sizes() {
        return changes() ? StepSchedules.of(schedule) : StepSize.constant(size);
    }

    /** @param mayChange whether the method accepts a schedule */
    static Kind<StepConfig> kind(boolean mayChange) {
        Kind<Double> number = Kind.orWord("theory", Kind.above(0));
        Kind<Part<Function<Settings, StepSize>>> schedule = Part.kind(() -> StepSchedules.ENTRIES, StepSchedules::of);
        String allowed = number.allowed() + (mayChange ? ", or " + schedule.allowed() : "");
        return Kind.parsed(
                allowed,
                (value, place) -> {
                    if (value instanceof ConfigObject && !mayChange) {
                        throw place.refuse("= " + Place.shown(value)
                                + ": this method's step does not change; it must be " + allowed);
                    }
                    if (value instanceof ConfigObject) {
                        return new StepConfig(Double.NaN, schedule.parse(value, place));
                    }
                    return "theory".equals(value.unwrapped())
                            ? THEORY
                            : constant(Hocon.as(number, value).orElseThrow(() -> place.refuse(value, allowed)));
                },
                value -> value.changes()
                        ? schedule.text(value.schedule)
                        : number.text(value.theory() ? null : value.size));
    }
}
