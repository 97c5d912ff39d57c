package laconic.actor.host;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import laconic.node.Report;

/**
 * Hands model files to a client in the server's own process, as in {@code laconic join}. Only an empty placeholder travels through Akka,
 * and keeps the model's place among the reports.
 */
public final class LocalClient {

    private final Queue<Report.ModelFile> models = new ConcurrentLinkedQueue<>();
    private volatile String address;

    /** Names the client's actor. Call it before the client's first request. */
    public void register(ActorRef<?> client, ActorSystem<?> system) {
        address = ActorRefResolver.get(system).toSerializationFormat(client);
    }

    /** For the server: what to send to a client in place of the report. Other clients get the report itself. */
    public Report toSend(ActorRef<?> client, Report report) {
        if (report instanceof Report.ModelFile model
                && client.path().toSerializationFormat().equals(address)) {
            models.add(model);
            return new Report.ModelFile(model.round(), new byte[0]);
        }
        return report;
    }

    /** For the client: replaces a placeholder with its model. Returns other reports unchanged. */
    public Report received(Report report) {
        return report instanceof Report.ModelFile && !models.isEmpty() ? models.remove() : report;
    }
}
