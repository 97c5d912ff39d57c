package laconic.job;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import laconic.experiment.BadInputException;

/** The value of {@code laconic join --members}: the run begins with {@code min} members, and takes in up to {@code max}. */
public record MemberRange(int min, int max) {

    private static final Pattern FORM = Pattern.compile("([+-]?\\d{1,9})(?:\\.\\.(\\d{1,9}))?");

    public static MemberRange parse(String text) {
        return parse("--members", text);
    }

    /** @param source what an error calls the value */
    public static MemberRange parse(String source, String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            throw refused(source, text, "a number such as 3, or a range such as 2..8");
        }
        int min = Integer.parseInt(form.group(1));
        int max = form.group(2) == null ? min : Integer.parseInt(form.group(2));
        if (min < 1 || max < min) {
            throw refused(source, text, min < 1 ? "at least 1" : "a range with the smaller number first");
        }
        return new MemberRange(min, max);
    }

    private static BadInputException refused(String source, String text, String allowed) {
        return new BadInputException(source + " " + text + " is not allowed; it must be " + allowed);
    }

    public boolean grows() {
        return min < max;
    }

    /** The overrides that let the fewest members train an experiment with these workers. */
    public List<String> overrides(int workers) {
        if (workers < max) {
            throw new BadInputException("--members " + this
                    + " needs a worker for each machine, but the experiment has workers = " + workers);
        }
        return List.of("workers-min=" + min * (workers / max));
    }

    /** Why a run whose workers have fixed shares of the rows cannot begin with fewer than all members. */
    public String lossOfShares(int present) {
        return "only " + present + " of " + max
                + " machines are here, and nobody would train the others' shares of the rows; type --members "
                + present + ", or wait for all with --members " + max;
    }

    @Override
    public String toString() {
        return grows() ? min + ".." + max : Integer.toString(min);
    }
}
