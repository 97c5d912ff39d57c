package laconic.cluster.wire;

import akka.actor.typed.ActorSystem;

/**
 * What carries a member's frames besides Akka.
 *
 * @param port for direct connections; null for none
 * @param site null unless the run has a token. A site then carries all frames
 */
public record Transports(DirectPort port, SiteTransport site) {

    public static final Transports ONLY_AKKA = new Transports(null, null);

    public static Transports of(ActorSystem<?> system) {
        return new Transports(DirectPort.of(system), SiteTransport.of(system));
    }
}
