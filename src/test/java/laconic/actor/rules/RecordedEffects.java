package laconic.actor.rules;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import laconic.node.Report.Finished.Cause;

/** Records the effects of a {@link Placement} as text. A test overrides those that it answers or ignores. */
abstract class RecordedEffects implements PlacementEffects<String, String> {

    final List<String> done = new ArrayList<>();
    Cause causeOfEnd;

    /** A member's answer that it has the nodes of these slots. */
    static Map<Integer, String> nodes(List<Integer> slots) {
        return slots.stream().collect(Collectors.toMap(slot -> slot, slot -> "node"));
    }

    @Override
    public void release(String member) {
        done.add("release " + member);
    }

    @Override
    public void connect(Map<Integer, String> nodes) {
        done.add("connect " + nodes.keySet().stream().sorted().toList());
    }

    @Override
    public void begin() {
        done.add("begin");
    }

    @Override
    public void reachable(BitSet slots) {
        done.add("reachable " + slots);
    }

    @Override
    public void notice(String text) {
        done.add(text);
    }

    @Override
    public void end(int exitCode, String reason, Cause cause) {
        causeOfEnd = cause;
        done.add(reason);
    }
}
