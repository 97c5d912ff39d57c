package laconic.job.leader;

import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import laconic.network.routing.ServerEndpoint;

/**
 * The machines of a run's last server, and which of them a new term waits for.
 *
 * @param names of those that have trained. A leader that was killed has written none
 * @param count the machines that the last server has known
 * @param endpoints of the members that the last server has known, if this term should wait for them
 */
record FormerMachines(List<String> names, int count, List<String> endpoints) {

    static final FormerMachines NONE = new FormerMachines(List.of(), 0, List.of());

    /** Whether some may be alive, but none has come. As many new processes as there were members show that those have ended. */
    boolean areAwaitedAt(ServerEndpoint server) {
        List<String> others =
                endpoints.stream().filter(each -> !each.equals(server.name())).toList();
        return server.endpoints().size() < others.size() && Collections.disjoint(server.endpoints(), others);
    }

    /** How many of {@code all} machines can return; empty if all can. */
    OptionalInt withoutRemoved(List<String> removed, int all) {
        // A removed name may never have joined, or another machine may have taken its place.
        int known = names.isEmpty()
                ? count
                : (int) names.stream().filter(name -> !removed.contains(name)).count();
        int remaining = Math.max(1, Math.max(known, all - removed.size()));
        return remaining < all ? OptionalInt.of(remaining) : OptionalInt.empty();
    }
}
