package laconic.compat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the fields of a run's record from the comments and marker files of the releases up to d744de27. */
public final class EarlierRecord {

    private static final Pattern COMMAND =
            Pattern.compile("(?s)# laconic join (--continue )?--members (\\S+) ?([^\\n]*)\\n(.*)");

    private EarlierRecord() {}

    public static Properties read(Path folder) throws IOException {
        Properties fields = new Properties();
        Matcher command = COMMAND.matcher(text(folder, "join") + text(folder, "experiment.conf"));
        if (command.matches()) {
            fields.put("continues", Boolean.toString(command.group(1) != null));
            fields.put("members", command.group(2));
            fields.put("training", command.group(3));
            fields.put("experiment", command.group(4));
            fields.put("project", text(folder, "project"));
            fields.put("follows-script-text", Boolean.toString(!command.group(4).endsWith("script's text.\n")));
        }
        if (Files.exists(folder.resolve("replaced"))) {
            fields.put("successor", "a later run");
        }
        if (Files.exists(folder.resolve("retired"))) {
            fields.put("state", "RETIRED");
        } else if (Files.exists(folder.resolve("ended"))
                || text(folder, "stopped").equals("ended")) {
            fields.put("state", "FINISHED");
        } else if (Files.exists(folder.resolve("stopped"))) {
            fields.put(
                    "state",
                    text(folder, "stopped").matches("(?s).*the checkpoint (of step \\d+ )?is written.*")
                            ? "STOPPED"
                            : "INTERRUPTED");
        }
        return fields;
    }

    private static String text(Path folder, String name) throws IOException {
        return Files.exists(folder.resolve(name)) ? Files.readString(folder.resolve(name)) : "";
    }
}
