package laconic.actor.member;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import laconic.network.routing.ServerEndpoint;
import laconic.store.CheckedFile;

/** The members that a server's predecessor has known, as {@link KnownMembers} stores them in the server's state directory. */
public record FormerMembers(Path states) {

    /** The references of their actors. */
    public List<String> read() {
        return KnownMembers.read(states);
    }

    public void write(List<String> references) throws IOException {
        CheckedFile.write(states.resolve(KnownMembers.FILE), String.join("\n", references));
    }

    /** How many of them have had workers. */
    public int hosts() {
        return KnownMembers.hosts(states, false);
    }

    /** After a stop the server still awaits as many machines, but need not look for their cluster. */
    public void markDismissed() throws IOException {
        List<String> all = read();
        if (!all.isEmpty()) {
            write(all.stream()
                    .map(each -> each.startsWith(KnownMembers.DISMISSED) ? each : KnownMembers.DISMISSED + each)
                    .toList());
        }
    }

    /** The names of their endpoints. */
    public List<String> endpoints() {
        return read().stream().map(FormerMembers::endpoint).toList();
    }

    /** Forgets those that are not connected, so that the server waits for none of them. Returns whether any remains. */
    public boolean retainAt(ServerEndpoint server) throws IOException {
        List<String> live = read().stream()
                .filter(each -> server.endpoints().contains(endpoint(each)))
                .toList();
        write(live);
        return !live.isEmpty();
    }

    private static String endpoint(String reference) {
        return reference.replaceFirst("^[^@]*@([^:]*):.*", "$1");
    }
}
