package laconic.job.status;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Tells machines with equal names apart. Of two machines that are called {@code ubuntu}, the later one becomes {@code ubuntu-2}, and keeps
 * that name when it returns. A new machine gets the name of an absent one, as a pod does that replaces another.
 */
public final class MachineNames {

    private final Map<String, String> byTag = new TreeMap<>();

    /** What a machine's workers tell the hub. The identity alone would not do, because copies of one image share it. */
    public static String tag(String name, String id) {
        return name + "/" + id;
    }

    /** The name that a machine has given itself. */
    public static String ownName(String tag) {
        return tag.replaceFirst("/.*", "");
    }

    public synchronized String of(String tag) {
        return byTag.getOrDefault(tag, ownName(tag));
    }

    /** The connected machines with distinct names, in the same order. */
    public synchronized List<Attendee> distinguish(List<Attendee> here) {
        Set<String> taken = new HashSet<>();
        Comparator<Attendee> knownFirst = Comparator.comparing(each -> !byTag.containsKey(each.tag()));
        for (Attendee each : here.stream()
                .sorted(knownFirst.thenComparingLong(Attendee::started))
                .toList()) {
            String name = of(each.tag());
            for (int k = 2; !taken.add(name); k++) {
                name = each.name() + "-" + k;
            }
            byTag.put(each.tag(), name);
        }
        return here.stream().map(each -> each.named(of(each.tag()))).toList();
    }

    /** A line for each machine that does not have its own name. */
    public synchronized String text() {
        return byTag.entrySet().stream()
                .filter(each -> !each.getValue().equals(ownName(each.getKey())))
                .map(each -> each.getValue() + " " + each.getKey() + "\n")
                .collect(Collectors.joining());
    }

    /** Takes the names that an earlier leader has given, from its {@link #text}. */
    public synchronized void restore(String text) {
        byTag.clear();
        text.lines()
                .map(line -> line.split(" ", 2))
                .filter(words -> words.length == 2)
                .forEach(words -> byTag.put(words[1], words[0]));
    }
}
