package laconic.simulator.job;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** The first invariant: one leader commits. When another leader has committed after it, a leader commits nothing that it proposes later. */
final class Commits {

    private final World world;

    /** When each leader had its first commit. */
    private final Map<Server, Long> first = new LinkedHashMap<>();

    /** When a successor of each leader had a commit. */
    private final Map<Server, Long> replaced = new HashMap<>();

    Commits(World world) {
        this.world = world;
    }

    void onCommitted(Server leader, long proposed) {
        world.story.require(
                proposed <= replaced.getOrDefault(leader, Long.MAX_VALUE),
                "two leaders commit: " + leader + " after its successor");
        first.forEach((other, since) -> {
            if (other != leader && since < proposed) {
                replaced.putIfAbsent(other, world.now());
            }
        });
        first.putIfAbsent(leader, world.now());
    }
}
