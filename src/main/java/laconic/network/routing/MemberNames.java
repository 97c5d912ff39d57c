package laconic.network.routing;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The names that endpoints give to members, as the user reads them. */
public final class MemberNames {

    private static final Pattern ENDPOINT = Pattern.compile("(?:server|at-([0-9a-f-]+))-[0-9a-f]{16}:\\d+");

    private MemberNames() {}

    /** Names a member for the user. With a token its host:port has its certificate's hash, and a port that is never opened. */
    public static String readable(String member) {
        Matcher endpoint = ENDPOINT.matcher(member);
        if (!endpoint.matches()) {
            return member;
        }
        String address = endpoint.group(1);
        return address == null
                ? "the first machine"
                : "the machine at " + address.replace('-', address.matches("\\d+(-\\d+){3}") ? '.' : ':');
    }
}
