package laconic.network.connection;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import laconic.network.socket.TcpConnection;

/** The names whose tokens the owner has revoked, and the open connections of the other names. */
public final class Removals {
    private final Set<String> names = new TreeSet<>();
    private final Map<TcpConnection, String> connections = new HashMap<>();

    /** Closes the connections of these names, and refuses them from now on. Returns whether any name is new. */
    public synchronized boolean add(Collection<String> more) {
        boolean isNews = names.addAll(more);
        if (isNews) {
            Map.copyOf(connections).forEach((tcp, name) -> {
                if (names.contains(name)) {
                    tcp.close();
                }
            });
        }
        return isNews;
    }

    public synchronized List<String> names() {
        return List.copyOf(names);
    }

    /** Returns false if the name is removed. */
    synchronized boolean admit(String name, TcpConnection tcp) {
        if (names.contains(name)) {
            return false;
        }
        connections.put(tcp, name);
        tcp.closed().thenRun(() -> forget(tcp));
        return true;
    }

    private synchronized void forget(TcpConnection tcp) {
        connections.remove(tcp);
    }
}
