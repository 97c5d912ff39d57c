package laconic.actor.member;

import akka.actor.AbstractActorWithTimers;
import akka.actor.ActorSelection;
import akka.actor.Props;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.receptionist.Receptionist;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent;
import java.time.Duration;
import java.util.List;
import laconic.actor.protocol.Services;

/**
 * Speeds up Akka's membership gossip for a few seconds after the members or their services change. Akka has one fixed interval, and a short
 * one would use much of a slow link. So the configured interval is long, and only repairs missed updates.
 */
final class FastGossip extends AbstractActorWithTimers {

    private static final Duration EVERY = Duration.ofMillis(300);
    private static final int TICKS = 20;

    private final Cluster cluster = Cluster.get(getContext().getSystem());
    private final ActorSelection replicator = getContext().actorSelection("/system/clusterReceptionist/replicator");
    private final Object membersTick = scalaObject("akka.cluster.InternalClusterAction$GossipTick$");
    private final Object servicesTick = scalaObject("akka.cluster.ddata.Replicator$Internal$GossipTick$");
    private int ticksLeft;

    static Props props() {
        return Props.create(FastGossip.class, FastGossip::new);
    }

    private static Object scalaObject(String name) {
        try {
            return Class.forName(name).getField("MODULE$").get(null);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this is not the Akka that Laconic is built with", e);
        }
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
            cluster.clusterCore().tell(membersTick, getSelf());
            replicator.tell(servicesTick, getSelf());
        }
    }
}
