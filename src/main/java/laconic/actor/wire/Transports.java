package laconic.actor.wire;

import akka.actor.typed.ActorSystem;

/**
 * What carries a member's frames besides Akka.
 *
 * @param port for direct connections; null for none
 * @param endpoint null unless the run has a token. An endpoint then carries all frames
 */
public record Transports(DirectPort port, EndpointTransport endpoint) {

    public static final Transports ONLY_AKKA = new Transports(null, null);

    public static Transports of(ActorSystem<?> system) {
        return new Transports(DirectPort.of(system), EndpointTransport.of(system));
    }
}
