package laconic.actor.protocol;

import akka.actor.typed.internal.receptionist.DefaultServiceKey;
import akka.actor.typed.receptionist.ServiceKey;

/**
 * The Akka receptionist keys under which a cluster's servers and hosting members are registered. Akka compares the keys' type names between
 * members, so these names must stay as in release 4b8f47a.
 */
public final class Services {

    public static final ServiceKey<Commands.Server> SERVERS = key("server", "ServerActor");

    /** Members that host workers. */
    public static final ServiceKey<Commands.Member> WORKERS = key("worker", "MemberActor");

    /** Members that host peers. */
    public static final ServiceKey<Commands.Member> PEERS = key("peer", "MemberActor");

    private Services() {}

    private static <T> ServiceKey<T> key(String name, String type) {
        return new DefaultServiceKey<>("laconic-" + name, "laconic.actor." + type + "$Command");
    }
}
