package laconic.actor.host;

import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.dispatch.MailboxType;
import akka.dispatch.ProducesMessageQueue;
import akka.dispatch.UnboundedMailbox;
import com.typesafe.config.Config;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import scala.Option;

/** An unbounded Akka mailbox for the nodes' actors, whose queue length can be read for metrics. */
public final class CountedMailbox implements MailboxType, ProducesMessageQueue<CountedMailbox.Queue> {

    private static final Set<Queue> QUEUES = ConcurrentHashMap.newKeySet();

    public static final class Queue extends UnboundedMailbox.MessageQueue {

        private final transient ActorSystem system;

        Queue(ActorSystem system) {
            this.system = system;
        }

        @Override
        public void cleanUp(ActorRef owner, akka.dispatch.MessageQueue deadLetters) {
            QUEUES.remove(this);
            super.cleanUp(owner, deadLetters);
        }
    }

    /** Akka calls this constructor by reflection. */
    public CountedMailbox(ActorSystem.Settings settings, Config config) {
        // The mailbox has no settings.
    }

    @Override
    public Queue create(Option<ActorRef> owner, Option<ActorSystem> system) {
        Queue queue = new Queue(system.getOrElse(() -> null));
        QUEUES.add(queue);
        return queue;
    }

    /** The length of a system's longest queue. Counting takes time linear in the number of messages. */
    public static int deepest(ActorSystem system) {
        return QUEUES.stream()
                .filter(queue -> queue.system == system)
                .mapToInt(Queue::numberOfMessages)
                .max()
                .orElse(0);
    }
}
