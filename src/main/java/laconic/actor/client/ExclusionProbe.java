package laconic.actor.client;

import java.time.Duration;
import java.util.List;
import laconic.actor.protocol.Addresses;
import laconic.actor.protocol.Control;
import laconic.network.ClusterException;

/**
 * Asks a server whether its cluster goes on without a member. A member that was cut off cannot ask by itself: the server ignores a member
 * that it has removed, and TCP retries ever more rarely on the old connections. So a new client asks.
 */
public final class ExclusionProbe {

    /** One heartbeat interval, after which a server that was only paused has heard from its members again. */
    private static final Duration CONFIRM_AFTER = Duration.ofSeconds(3);

    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(1);

    private ExclusionProbe() {}

    /**
     * Whether the server has hosts, and the member is none of them. A restarted server that still looks for its members has no hosts.
     *
     * @param server as host:port, like {@code member}
     * @return false if the server does not answer
     */
    public static boolean isExcluded(String server, String member, ClusterSubmission.Client client) {
        try (BlockingClient connection = BlockingClient.open(server, client, notice -> {})) {
            if (!lacks(connection, member)) {
                return false;
            }
            Thread.sleep(CONFIRM_AFTER.toMillis());
            return lacks(connection, member);
        } catch (ClusterException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static boolean lacks(BlockingClient connection, String member)
            throws ClusterException, InterruptedException {
        Control.Found found = connection.find(List::of, REPLY_TIMEOUT, "").get(0);
        return !found.servers().isEmpty()
                && !found.hosts().isEmpty()
                && found.hosts().stream().map(Addresses::name).noneMatch(member::equals);
    }
}
