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
 * @param tokens by endpoint, the name of its token; without the endpoints that have the common token
 * @param removed the names whose tokens are revoked
 */
record EndpointDirectory(
        Map<String, String> endpoints, Set<String> experiments, Map<String, String> tokens, Set<String> removed) {

    static final EndpointDirectory EMPTY = new EndpointDirectory(Map.of(), Set.of(), Map.of(), Set.of());

    private static final String TOKEN = "token";
    private static final String REMOVED = "removed";

    byte[] bytes() {
        return Stream.of(
                        endpoints.entrySet().stream().map(each -> each.getKey() + " " + each.getValue()),
                        experiments.stream(),
                        tokens.entrySet().stream().map(each -> TOKEN + " " + each.getKey() + " " + each.getValue()),
                        removed.stream().map(name -> REMOVED + " " + name))
                .flatMap(lines -> lines)
                .collect(Collectors.joining("\n"))
                .getBytes(StandardCharsets.UTF_8);
    }

    static EndpointDirectory of(byte[] bytes) {
        EndpointDirectory directory =
                new EndpointDirectory(new TreeMap<>(), new HashSet<>(), new TreeMap<>(), new HashSet<>());
        new String(bytes, StandardCharsets.UTF_8).lines().forEach(line -> directory.add(line.split(" ", 3)));
        return directory;
    }

    private void add(String[] words) {
        if (words.length == 1) {
            experiments.add(words[0]);
        } else if (words[0].equals(REMOVED)) {
            removed.add(words[1]);
        } else if (words[0].equals(TOKEN)) {
            tokens.put(words[1], words[words.length - 1]);
        } else {
            endpoints.put(words[0], words[1]);
        }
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
