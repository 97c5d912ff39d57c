package laconic.node;

/**
 * The loss of an evaluation by a script's trainer. It travels in a {@link Report.Script.Kind#PROGRESS} report, as a line that earlier
 * releases skip. They could not decode a report of a new kind.
 *
 * @param step the trainer's finished steps
 * @param accuracy as the trainer reports it; NaN for none
 */
public record Validation(long step, double loss, double accuracy) {

    private static final String PREFIX = "validation ";

    public Validation(long step, double loss) {
        this(step, loss, Double.NaN);
    }

    /** The validation in a report; null for any other report. */
    public static Validation in(Report.Script report) {
        if (report.kind() != Report.Script.Kind.PROGRESS || !report.text().startsWith(PREFIX)) {
            return null;
        }
        String[] words = report.text().split(" ");
        return new Validation(
                Long.parseLong(words[1]),
                Double.parseDouble(words[2]),
                words.length > 3 ? Double.parseDouble(words[3]) : Double.NaN);
    }

    /** The text of the report. */
    public String text() {
        return PREFIX + step + " " + loss + (Double.isNaN(accuracy) ? "" : " " + accuracy);
    }
}
