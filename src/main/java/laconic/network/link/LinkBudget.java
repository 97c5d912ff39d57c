package laconic.network.link;

import java.util.function.IntSupplier;

/**
 * One link's part of what an endpoint may spend on all its links. Many links share the endpoint's line, so each needs less.
 *
 * @param links the endpoint's present number of links
 * @param endpoints the run's worker endpoints. An endpoint that is dialled has a link to each
 */
public record LinkBudget(IntSupplier links, IntSupplier endpoints) {

    private static final int BULK_CONNECTIONS = 8 * Link.BULK_CONNECTIONS_MAX;

    /** So many links have the whole room of {@link WaitingFrames} and of {@link Chunk}s. More links divide that room. */
    private static final int ROOMS = 4;

    int bulkConnections() {
        return Math.max(1, Math.min(Link.BULK_CONNECTIONS_MAX, BULK_CONNECTIONS / Math.max(1, endpoints.getAsInt())));
    }

    /** The part of a room that this link may fill; at least 1. */
    int partOf(int room) {
        return (int) Math.max(1, (long) room * ROOMS / Math.max(ROOMS, links.getAsInt()));
    }
}
