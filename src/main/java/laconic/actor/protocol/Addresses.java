package laconic.actor.protocol;

import akka.actor.Address;
import akka.actor.AddressFromURIString;
import akka.actor.typed.ActorRef;
import akka.cluster.Member;

/** Converts between Akka addresses and the host:port names of cluster members. */
public final class Addresses {

    /** The name of every actor system: members of one cluster share it. */
    public static final String SYSTEM = "laconic";

    private Addresses() {}

    /** Akka's form of host:port. */
    public static String address(String hostPort) {
        return "akka://" + SYSTEM + "@" + hostPort;
    }

    public static String hostName(ActorRef<?> actor) {
        return actor.path().address().getHost().orElse("");
    }

    public static int port(ActorRef<?> actor) {
        return actor.path().address().getPort().orElse(0);
    }

    /** host:port of the actor's machine. */
    public static String name(ActorRef<?> actor) {
        return hostName(actor) + ":" + port(actor);
    }

    /** host:port of a member. */
    public static String hostPort(Member member) {
        return hostPort(member.address());
    }

    public static String hostPort(Address address) {
        return address.getHost().orElse("") + ":" + address.getPort().orElse(0);
    }

    public static Address parse(String hostPort) {
        return AddressFromURIString.parse(address(hostPort));
    }
}
