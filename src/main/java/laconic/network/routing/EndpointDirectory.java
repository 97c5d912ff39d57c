package laconic.network.routing;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The list of endpoints and experiments that the server endpoint sends to all others whenever it changes.
 *
 * @param endpoints by name, each connected endpoint's host:port; empty if it cannot be dialled
 * @param experiments the hashes of the experiments that the server asks members to run
 */
record EndpointDirectory(Map<String, String> endpoints, Set<String> experiments) {

    static final EndpointDirectory EMPTY = new EndpointDirectory(Map.of(), Set.of());

    byte[] bytes() {
        return Stream.concat(
                        endpoints.entrySet().stream().map(each -> each.getKey() + " " + each.getValue()),
                        experiments.stream())
                .collect(Collectors.joining("\n"))
                .getBytes(StandardCharsets.UTF_8);
    }

    static EndpointDirectory of(byte[] bytes) {
        EndpointDirectory directory = new EndpointDirectory(new TreeMap<>(), new HashSet<>());
        new String(bytes, StandardCharsets.UTF_8).lines().forEach(line -> {
            String[] words = line.split(" ", 2);
            if (words.length == 2) {
                directory.endpoints.put(words[0], words[1]);
            } else {
                directory.experiments.add(words[0]);
            }
        });
        return directory;
    }

    boolean listens(String endpoint) {
        return !endpoints.getOrDefault(endpoint, "").isEmpty();
    }

    /** Whether {@code endpoint} dials {@code other}. If both listen, the one whose name sorts first dials. */
    boolean dials(String endpoint, String other) {
        return endpoints.containsKey(endpoint)
                && listens(other)
                && (!listens(endpoint) || endpoint.compareTo(other) < 0);
    }
}
