package laconic.cluster.site;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The list of sites and experiments that the first site sends to all others whenever it changes.
 *
 * @param sites by name, each connected site's host:port; empty if it cannot be dialled
 * @param experiments the hashes of the experiments that the server asks members to run
 */
record Directory(Map<String, String> sites, Set<String> experiments) {

    static final Directory EMPTY = new Directory(Map.of(), Set.of());

    byte[] bytes() {
        return Stream.concat(
                        sites.entrySet().stream().map(each -> each.getKey() + " " + each.getValue()),
                        experiments.stream())
                .collect(Collectors.joining("\n"))
                .getBytes(StandardCharsets.UTF_8);
    }

    static Directory of(byte[] bytes) {
        Directory directory = new Directory(new TreeMap<>(), new HashSet<>());
        new String(bytes, StandardCharsets.UTF_8).lines().forEach(line -> {
            String[] words = line.split(" ", 2);
            if (words.length == 2) {
                directory.sites.put(words[0], words[1]);
            } else {
                directory.experiments.add(words[0]);
            }
        });
        return directory;
    }

    boolean listens(String site) {
        return !sites.getOrDefault(site, "").isEmpty();
    }

    /** Whether {@code site} dials {@code other}. If both listen, the one whose name sorts first dials. */
    boolean dials(String site, String other) {
        return sites.containsKey(site) && listens(other) && (!listens(site) || site.compareTo(other) < 0);
    }
}
