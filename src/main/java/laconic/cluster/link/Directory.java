package laconic.cluster.link;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The list of stations and experiments that the server station sends to all others whenever it changes.
 *
 * @param stations by name, each connected station's host:port; empty if it cannot be dialled
 * @param experiments the hashes of the experiments that the server asks members to run
 */
record Directory(Map<String, String> stations, Set<String> experiments) {

    static final Directory EMPTY = new Directory(Map.of(), Set.of());

    byte[] bytes() {
        return Stream.concat(
                        stations.entrySet().stream().map(each -> each.getKey() + " " + each.getValue()),
                        experiments.stream())
                .collect(Collectors.joining("\n"))
                .getBytes(StandardCharsets.UTF_8);
    }

    static Directory of(byte[] bytes) {
        Directory directory = new Directory(new TreeMap<>(), new HashSet<>());
        new String(bytes, StandardCharsets.UTF_8).lines().forEach(line -> {
            String[] words = line.split(" ", 2);
            if (words.length == 2) {
                directory.stations.put(words[0], words[1]);
            } else {
                directory.experiments.add(words[0]);
            }
        });
        return directory;
    }

    boolean listens(String station) {
        return !stations.getOrDefault(station, "").isEmpty();
    }

    /** Whether {@code station} dials {@code other}. If both listen, the one whose name sorts first dials. */
    boolean dials(String station, String other) {
        return stations.containsKey(station) && listens(other) && (!listens(station) || station.compareTo(other) < 0);
    }
}
