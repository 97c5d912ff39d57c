package laconic.command.launcher;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Slurm's compressed list of hosts, such as {@code gpu[08-11,15],rack[1-2]-node[1-4]}. */
final class HostList {

    private static final Pattern COMMA_OUTSIDE_BRACKETS = Pattern.compile(",(?![^\\[]*])");
    private static final Pattern BRACKETS = Pattern.compile("([^\\[]*)\\[([^]]*)](.*)");
    private static final Pattern RANGE = Pattern.compile("([0-9]{1,18})(?:-([0-9]{1,18}))?");

    private final List<String> hosts = new ArrayList<>();
    private final int wanted;

    private HostList(int wanted) {
        this.wanted = wanted;
    }

    /** Up to {@code count} hosts in the list's order; empty if the text is no list. */
    static Optional<List<String>> first(int count, String text) {
        HostList list = new HostList(count);
        return COMMA_OUTSIDE_BRACKETS.splitAsStream(text).limit(count).allMatch(list::add) && !list.hosts.isEmpty()
                ? Optional.of(list.hosts.stream().limit(count).toList())
                : Optional.empty();
    }

    /** Returns whether the entry is well formed. */
    private boolean add(String entry) {
        Matcher parts = BRACKETS.matcher(entry);
        if (!parts.matches()) {
            hosts.add(entry);
            return entry.matches("[\\w.-]+");
        }
        for (String each : parts.group(2).split(",", -1)) {
            Matcher range = RANGE.matcher(each);
            if (!range.matches()) {
                return false;
            }
            long last = Long.parseLong(range.group(range.group(2) == null ? 1 : 2));
            for (long number = Long.parseLong(range.group(1)); number <= last && hosts.size() < wanted; number++) {
                String digits = Long.toString(number);
                String zeros = "0".repeat(Math.max(0, range.group(1).length() - digits.length()));
                if (!add(parts.group(1) + zeros + digits + parts.group(3))) {
                    return false;
                }
            }
        }
        return true;
    }
}
