package laconic.script.process.doctor;

import java.util.Locale;

/**
 * The result of one check of {@code laconic doctor}.
 *
 * @param text what was found; unless the verdict is {@code OK}, also what to do
 */
public record Check(String name, Verdict verdict, String text) {

    public enum Verdict {
        OK,
        /** A run is possible, but slower or with a limit. */
        NOTE,
        FAILED;

        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
