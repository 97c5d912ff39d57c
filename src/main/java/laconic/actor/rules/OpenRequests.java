package laconic.actor.rules;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import laconic.actor.rules.Placement.Begin;
import laconic.actor.rules.Placement.Host;
import laconic.actor.rules.Placement.Request;

/**
 * The newest unanswered request of a {@link Placement} to each member. It is repeated until its reply comes.
 *
 * @param <M> a member
 */
final class OpenRequests<M> {

    private record PendingRequest(Request request, long at) {}

    private static final long RETRY_NANOS = 2_000_000_000L;

    private final Map<M, PendingRequest> open = new LinkedHashMap<>();

    private final BiConsumer<M, Request> send;

    OpenRequests(BiConsumer<M, Request> send) {
        this.send = send;
    }

    void ask(M member, Request request, long now) {
        open.put(member, new PendingRequest(request, now));
        send.accept(member, request);
    }

    void retry(long now) {
        for (Map.Entry<M, PendingRequest> each : List.copyOf(open.entrySet())) {
            if (now - each.getValue().at >= RETRY_NANOS) {
                ask(each.getKey(), each.getValue().request, now);
            }
        }
    }

    /** @param number the process of a {@link Host}, or the table of a {@link Begin} */
    boolean isExpectedReply(M member, Class<? extends Request> kind, long number) {
        PendingRequest asked = open.get(member);
        if (asked == null || !kind.isInstance(asked.request)) {
            return false;
        }
        return !(asked.request instanceof Host host && host.process() != number
                || asked.request instanceof Begin begin && begin.table() != number);
    }

    Request of(M member) {
        return open.get(member).request;
    }

    boolean awaitsAnyOf(Collection<M> members) {
        return !Collections.disjoint(open.keySet(), members);
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    void remove(M member) {
        open.remove(member);
    }

    void clear() {
        open.clear();
    }
}
