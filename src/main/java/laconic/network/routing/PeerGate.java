package laconic.network.routing;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import laconic.process.Timeouts;

/** Decides which other worker endpoints may have a link to this one. They show no token here, so the server endpoint's directory vouches for them. */
final class PeerGate {

    /** By endpoint, the name of its token. A link may outlast the leader whose directory had that name. */
    private final Map<String, String> tokens = new HashMap<>();

    private final Map<CompletableFuture<Void>, String> waiting = new HashMap<>();
    private Set<String> listed = Set.of();

    /** Completes when the directory has the endpoint. That endpoint may have got its directory first. */
    synchronized CompletableFuture<Void> admission(String endpoint) {
        if (listed.contains(endpoint)) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> admitted = new CompletableFuture<>();
        waiting.put(admitted, endpoint);
        return admitted.orTimeout(Timeouts.current().handshake().toNanos(), TimeUnit.NANOSECONDS)
                .whenComplete((done, late) -> forget(admitted));
    }

    private synchronized void forget(CompletableFuture<Void> admitted) {
        waiting.remove(admitted);
    }

    /** Returns the endpoints whose tokens are revoked. */
    synchronized Set<String> onDirectory(EndpointDirectory directory) {
        listed = directory.endpoints().keySet();
        tokens.putAll(directory.tokens());
        Map.copyOf(waiting).forEach((admitted, endpoint) -> {
            if (listed.contains(endpoint)) {
                admitted.complete(null);
            }
        });
        return tokens.keySet().stream()
                .filter(endpoint -> directory.removed().contains(tokens.get(endpoint)))
                .collect(Collectors.toSet());
    }
}
