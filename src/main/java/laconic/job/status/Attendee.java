package laconic.job.status;

import java.util.function.Predicate;

/**
 * A machine that is connected now.
 *
 * @param hasEndpoint whether an endpoint's name is this machine's
 */
public record Attendee(
        String name,
        String address,
        RunStatus.Role role,
        boolean hasOwnToken,
        boolean trains,
        Predicate<String> hasEndpoint) {}
