package laconic.actor.member;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.Behaviors;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import laconic.actor.protocol.Addresses;
import laconic.actor.protocol.Commands;
import laconic.actor.protocol.Control;
import laconic.network.ClusterException;
import laconic.network.routing.MemberNames;

/** On a server: asks one member for its script's first answer. The member ignores a retry while it works, and has the script's time-out. */
final class ResolveActor {
    private static final Duration RETRY = Duration.ofSeconds(3);

    private enum Event {
        ASK
    }

    private ResolveActor() {}

    static Behavior<Object> create(
            ActorRef<Commands.Member> member, String experiment, CompletableFuture<String> answer) {
        String name = Addresses.name(member);
        return Behaviors.withTimers(timers -> Behaviors.setup(context -> {
            context.watch(member);
            timers.startTimerWithFixedDelay(Event.ASK, Event.ASK, Duration.ZERO, RETRY);
            return Behaviors.receive(Object.class)
                    .onMessageEquals(Event.ASK, () -> {
                        member.tell(new Control.Resolve(
                                experiment, context.getSelf().narrow()));
                        return Behaviors.same();
                    })
                    .onMessage(
                            Control.Resolved.class,
                            Control.Resolved::completed,
                            it -> Behaviors.stopped(() -> answer.complete(it.text())))
                    .onMessage(
                            Control.Resolved.class,
                            it -> fail(
                                    answer, ClusterException.badInput(MemberNames.readable(name) + ": " + it.text())))
                    .onSignal(Terminated.class, it -> fail(answer, lost(name)))
                    .build();
        }));
    }

    private static Behavior<Object> fail(CompletableFuture<String> answer, ClusterException why) {
        answer.completeExceptionally(why);
        return Behaviors.stopped();
    }

    static ClusterException lost(String member) {
        return ClusterException.notFinished(
                MemberNames.readable(member) + " was lost before its script's first answer; start the run again");
    }
}
