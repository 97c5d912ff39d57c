package laconic.actor.client;

import akka.actor.typed.ActorRef;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import laconic.actor.protocol.Addresses;
import laconic.actor.protocol.Commands;
import laconic.actor.protocol.ContactActor;
import laconic.actor.protocol.Control;
import laconic.actor.protocol.Run;
import laconic.network.ClusterException;
import laconic.process.Timeouts;

/** Lists and cancels a cluster's runs from a client process. */
public final class ClusterRuns {

    private static final Duration RETRY_EVERY = Duration.ofSeconds(1);
    private static final Duration REPLY_TIMEOUT = Timeouts.current().reply();
    /** Within this time, all members know of a server that has joined. */
    private static final Duration NO_SERVER = Duration.ofSeconds(5);

    private ClusterRuns() {}

    /**
     * Lists all runs in the order of submission.
     *
     * @param hostPort any member, as host:port
     * @param notices receives status messages for the waiting user
     * @throws ClusterException if there is no cluster, or it has no server
     */
    public static List<Run> list(String hostPort, ClusterSubmission.Client client, Consumer<String> notices)
            throws ClusterException, InterruptedException {
        return ask(hostPort, client, null, notices);
    }

    /** Cancels the run with the number {@code session}; its reports remain. Returns and throws as {@link #list} does. */
    public static List<Run> cancel(String hostPort, ClusterSubmission.Client client, long session)
            throws ClusterException, InterruptedException {
        return ask(hostPort, client, session, notice -> {});
    }

    private static List<Run> ask(
            String hostPort, ClusterSubmission.Client client, Long cancelled, Consumer<String> notices)
            throws ClusterException, InterruptedException {
        try (BlockingClient connection = BlockingClient.open(hostPort, client, notices)) {
            ActorRef<Control.Runs> self = connection.self();
            Map<ActorRef<Commands.Server>, List<Run>> answers = new HashMap<>();
            List<ActorRef<Commands.Server>> servers = List.of();
            for (long began = System.nanoTime(); System.nanoTime() - began < REPLY_TIMEOUT.toNanos(); ) {
                servers = connection.find(Control.Found::servers, NO_SERVER, ContactActor.NO_SERVER);
                for (ActorRef<Commands.Server> server : servers) {
                    if (!answers.containsKey(server)) {
                        server.tell(
                                cancelled == null ? new Control.ListRuns(self) : new Control.Cancel(cancelled, self));
                    }
                }
                while (!answers.keySet().containsAll(servers)) {
                    BlockingClient.Reply reply = connection.next(RETRY_EVERY);
                    if (reply == null) {
                        break; // The request or the reply may be lost, or that server is gone.
                    }
                    Control.Runs runs = (Control.Runs) reply.answer();
                    answers.put(runs.server(), runs.runs());
                }
                if (answers.keySet().containsAll(servers)) {
                    return servers.stream()
                            .map(answers::get)
                            .flatMap(List::stream)
                            .toList();
                }
            }
            throw ClusterException.notFinished("no answer within " + REPLY_TIMEOUT.toSeconds() + " s from the server "
                    + servers.stream()
                            .filter(server -> !answers.containsKey(server))
                            .map(Addresses::name)
                            .collect(Collectors.joining(", "))
                    + ": it is busy, or gone");
        }
    }
}
