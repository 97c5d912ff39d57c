package laconic.actor.protocol;

import akka.actor.typed.receptionist.ServiceKey;

/** The Akka receptionist keys under which a cluster's servers and hosting members are registered. */
public final class Services {

    public static final ServiceKey<Commands.Server> SERVERS =
            ServiceKey.create(Commands.Server.class, "laconic-server");

    /** Members that host workers. */
    public static final ServiceKey<Commands.Member> WORKERS =
            ServiceKey.create(Commands.Member.class, "laconic-worker");

    /** Members that host peers. */
    public static final ServiceKey<Commands.Member> PEERS = ServiceKey.create(Commands.Member.class, "laconic-peer");

    private Services() {}
}
