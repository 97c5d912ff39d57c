package laconic.actor.member;

import akka.actor.AbstractActorWithTimers;
import akka.actor.Props;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.receptionist.Receptionist;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent;
import java.time.Duration;
import java.util.List;
import laconic.actor.protocol.Services;
import laconic.actor.wire.AkkaInternals;

/**
 * Speeds up Akka's membership gossip for a few seconds after the members or their services change. Akka has one fixed interval, and a short
 * one would use much of a slow link. So the configured interval is long, and only repairs missed updates.
 */
final class FastGossip extends AbstractActorWithTimers {

    private static final Duration EVERY = Duration.ofMillis(300);
    private static final int TICKS = 20;

    private final Cluster cluster = Cluster.get(getContext().getSystem());
    private int ticksLeft;

    static Props props() {
        return Props.create(FastGossip.class, FastGossip::new);
    }

    @Override
    public void preStart() {
        cluster.subscribe(getSelf(), ClusterEvent.ClusterDomainEvent.class);
        var receptionist = Adapter.toTyped(getContext().getSystem()).receptionist();
        List.of(Services.SERVERS, Services.WORKERS, Services.PEERS)
                .forEach(key -> receptionist.tell(Receptionist.subscribe(key, Adapter.toTyped(getSelf()))));
        getTimers().startTimerWithFixedDelay(EVERY, EVERY, EVERY);
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .matchEquals(EVERY, tick -> gossip())
                .matchAny(change -> ticksLeft = TICKS)
                .build();
    }

    private void gossip() {
        if (ticksLeft > 0) {
            ticksLeft--;
            AkkaInternals.gossip(getContext().getSystem(), getSelf());
        }
    }
}
