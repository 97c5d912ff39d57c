package laconic.command.launcher;

import java.util.List;
import java.util.stream.Stream;
import laconic.network.socket.HostPort;

/** The port of a run on hosts that other runs may share. It lies below those that Linux gives to clients. */
final class RunPort {

    private static final int FIRST = 20_000;
    /** A prime, so that every letter of a name counts. */
    private static final int COUNT = 9973;

    private RunPort() {}

    static List<String> leaders(Stream<String> hosts, String run) {
        // In base ten, names that differ only in a job's number share a port only if the numbers are thousands apart.
        int offset = run.chars().reduce(0, (sum, letter) -> (sum * 10 + letter) % COUNT);
        return hosts.limit(Launcher.LEADERS)
                .map(host -> new HostPort(host, FIRST + offset).toString())
                .toList();
    }
}
