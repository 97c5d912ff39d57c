package laconic.cluster.wire;

import akka.actor.typed.ActorSystem;

/**
 * What carries a member's frames besides Akka.
 *
 * @param port for direct connections; null for none
 * @param station null unless the run has a token. A station then carries all frames
 */
public record Transports(DirectPort port, StationTransport station) {

    public static final Transports ONLY_AKKA = new Transports(null, null);

    public static Transports of(ActorSystem<?> system) {
        return new Transports(DirectPort.of(system), StationTransport.of(system));
    }
}
