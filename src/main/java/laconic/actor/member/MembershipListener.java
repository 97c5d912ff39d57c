package laconic.actor.member;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ClusterEvent;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Subscribe;
import laconic.actor.web.LivePage;
import laconic.actor.wire.DirectPort;

/** Subscribes to Akka's cluster events, and reports to the live page when members join, leave, or become unreachable. */
final class MembershipListener {

    private MembershipListener() {}

    static Behavior<ClusterEvent.ClusterDomainEvent> create(LivePage page) {
        return Behaviors.setup(context -> {
            Cluster.get(context.getSystem())
                    .subscriptions()
                    .tell(Subscribe.create(context.getSelf(), ClusterEvent.ClusterDomainEvent.class));
            return Behaviors.receiveMessage(event -> {
                switch (event) {
                    case ClusterEvent.UnreachableMember unreachable ->
                        page.away(unreachable.member(), LivePage.Away.UNREACHABLE);
                    case ClusterEvent.MemberRemoved removed -> {
                        DirectPort port = DirectPort.of(context.getSystem());
                        if (port != null) {
                            port.disconnect(removed.member().address());
                        }
                        boolean left = removed.previousStatus().equals(MemberStatus.exiting());
                        page.away(removed.member(), left ? LivePage.Away.LEFT : LivePage.Away.LOST);
                    }
                    case ClusterEvent.ReachableMember reachable -> page.back(reachable.member());
                    case ClusterEvent.MemberUp up -> page.joined(up.member());
                    default -> {}
                }
                return Behaviors.same();
            });
        });
    }
}
