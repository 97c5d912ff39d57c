package laconic.script.channel;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The advice for a script that has received its code, and misses a file. {@code _channel/missing_files.py} writes the remark that is read here. */
public final class MissingFile {

    private static final Pattern REMARK =
            Pattern.compile("; (if it is the project's, )?([^;]+) has not travelled to this machine");

    private MissingFile() {}

    public static boolean isIn(String error) {
        return REMARK.matcher(error).find();
    }

    /** Whether an error with its advice will come again. A file outside the project may be away only for a moment. */
    static boolean hasStayed(String advised, boolean isRepeated) {
        Matcher remark = REMARK.matcher(advised);
        return remark.find() ? isRepeated || !remark.group(2).equals("a file") : advised.contains(" is missing there");
    }

    /** The line of a failed script's output that has its error. */
    public static String lineIn(List<String> output) {
        return output.reversed().stream().filter(MissingFile::isIn).findFirst().orElse(output.getLast());
    }

    /** What may be said of a site's error, after the words that its text stays there. The file may have the site's rows. */
    public static String adviceAtSite(String error) {
        Matcher remark = REMARK.matcher(error);
        return !remark.find()
                ? ""
                : remark.group(2).endsWith(".py")
                        ? "; a module is missing there, and --share PATH on the sharing machine sends one of the project's"
                        : "; a file is missing there, and each site needs its own file";
    }

    /** The error, with the option that sends its file. */
    public static String withAdvice(String error) {
        Matcher remark = REMARK.matcher(error);
        if (!remark.find()) {
            return error;
        }
        String path = remark.group(2);
        if (path.equals("a file")) {
            return error + ": if it is in the project's folder, --share PATH on the sharing machine sends it";
        }
        String folder = path.contains("/") ? ", or --share " + quoted(path.split("/")[0]) + " its whole folder" : "";
        return error + ": --share " + quoted(path) + " on the sharing machine sends it" + folder;
    }

    private static String quoted(String path) {
        return path.matches("[\\w./+=@-]+") ? path : "'" + path.replace("'", "'\\''") + "'";
    }
}
