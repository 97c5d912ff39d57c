package laconic.job.status;

import java.util.function.Predicate;

/**
 * A machine that is connected now.
 *
 * @param id its stored identity
 * @param started when its command was typed, by this process's clock
 * @param hasEndpoint whether an endpoint's name is this machine's
 */
public record Attendee(
        String id,
        long started,
        String name,
        String address,
        RunStatus.Role role,
        boolean hasOwnToken,
        boolean trains,
        Predicate<String> hasEndpoint) {

    /** As {@link MachineNames#tag}. */
    public String tag() {
        return MachineNames.tag(name, id);
    }

    /** Whether a member, given as host:port, is this machine's. */
    public boolean has(String member) {
        return hasEndpoint.test(member.replaceFirst(":\\d+$", ""));
    }

    Attendee named(String other) {
        return new Attendee(id, started, other, address, role, hasOwnToken, trains, hasEndpoint);
    }
}
