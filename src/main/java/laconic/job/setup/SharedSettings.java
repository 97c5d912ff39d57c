package laconic.job.setup;

import java.util.List;
import java.util.regex.Pattern;
import laconic.experiment.BadInputException;

/** Decides which overrides of the first machine a machine with a token takes. No such override names a path, a command or code. */
public final class SharedSettings {

    /** The section {@code problem} is missing, because it has the script, its arguments and the data files. */
    private static final String KEYS =
            "seed|data-seed|workers|workers-min|preset|method|local|participation|mode|slices"
                    + "|slice-shares|slice-parts|range|fragments|topology|membership|network|faults|precision|evaluate"
                    + "|durability|stop|keep|optimum";

    /** A value has numbers, words, lists and sections. It has no quotes, no slashes and no substitutions. */
    private static final Pattern ALLOWED = Pattern.compile(" *(" + KEYS + ")(\\.[\\w.-]+)? *=[\\w .,:={}\\[\\]-]*");

    /** The words with which these sections read a file. */
    private static final Pattern READS_FILE = Pattern.compile("include|edges");

    private SharedSettings() {}

    public static boolean isShared(String override) {
        return ALLOWED.matcher(override).matches()
                && !READS_FILE.matcher(override).find();
    }

    static List<String> among(List<String> overrides) {
        return overrides.stream().filter(SharedSettings::isShared).toList();
    }

    /** The receiver's check. It comes before any parser sees the overrides. */
    public static List<String> checked(List<String> received) {
        for (String each : received) {
            if (!isShared(String.valueOf(each))) {
                throw new BadInputException("the first machine has sent the setting "
                        + String.valueOf(each).replaceFirst("(?s)[^\\w.-].*", "")
                        + ", which this machine does not take: only numbers and words about the rounds are allowed");
            }
        }
        return received;
    }
}
