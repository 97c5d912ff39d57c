package laconic.actor.rules;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import laconic.network.routing.MemberNames;
import laconic.node.event.Fault;

/** The name of the last member of each slot that was lost under this server. */
final class FormerHosts {

    private final Map<Integer, String> names = new HashMap<>();

    void onLost(String member, List<Integer> slots) {
        slots.forEach(slot -> names.put(slot, member));
    }

    /** Whether a member is on the machine that had a slot. Its port may be new. */
    boolean wasOnMachineOf(String member, int slot) {
        return machine(member).equals(machine(names.getOrDefault(slot, "")));
    }

    private static String machine(String hostPort) {
        return hostPort.replaceFirst(":\\d+$", "");
    }

    /** These slots with their former members, in words; null if there are none. */
    String describe(IntStream slots) {
        Map<String, List<Integer>> byMember = slots.boxed()
                .collect(Collectors.groupingBy(
                        slot -> names.getOrDefault(slot, ""), LinkedHashMap::new, Collectors.toList()));
        return byMember.isEmpty()
                ? null
                : byMember.entrySet().stream()
                        .map(each -> Fault.names(each.getValue())
                                + (each.getKey().isEmpty() ? "" : " of " + MemberNames.readable(each.getKey())))
                        .collect(Collectors.joining(", or "));
    }
}
