package laconic.actor.member;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import laconic.network.routing.ServerEndpoint;
import laconic.process.Timeouts;
import laconic.store.CheckedFile;

/** The members that a server's predecessor has known, as {@link KnownMembers} stores them in the server's state directory. */
public record FormerMembers(Path states) {

    private static final long POLL_MILLIS = 100;

    /** The references of their actors. */
    public List<String> read() {
        return KnownMembers.read(states);
    }

    public void write(List<String> references) throws IOException {
        CheckedFile.write(states.resolve(KnownMembers.FILE), String.join("\n", references));
    }

    /**
     * Waits until one of them has connected, or as many new processes. A server that began without a live member would go on from an
     * older model than that member has.
     */
    public void awaitAt(ServerEndpoint server, Consumer<String> notices) throws InterruptedException {
        List<String> others = read().stream()
                .map(FormerMembers::endpoint)
                .filter(each -> !each.equals(server.name()))
                .toList();
        Duration timeout = Timeouts.current().survivors();
        BooleanSupplier lacksThem =
                () -> server.endpoints().size() < others.size() && Collections.disjoint(server.endpoints(), others);
        if (lacksThem.getAsBoolean()) {
            notices.accept("waiting up to " + timeout.toSeconds()
                    + " s for the run's other machines, which may have a newer model");
        }
        long began = System.nanoTime();
        while (lacksThem.getAsBoolean() && System.nanoTime() - began < timeout.toNanos()) {
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** Forgets those that are not connected, so that the server waits for none of them. Returns whether any remains. */
    public boolean retainAt(ServerEndpoint server) throws IOException {
        List<String> live = read().stream()
                .filter(each -> server.endpoints().contains(endpoint(each)))
                .toList();
        write(live);
        return !live.isEmpty();
    }

    private static String endpoint(String reference) {
        return reference.replaceFirst("^[^@]*@([^:]*):.*", "$1");
    }
}
