package laconic.actor.wire;

import akka.Done;
import akka.actor.ClassicActorSystemProvider;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import laconic.actor.protocol.Addresses;
import laconic.network.ClusterException;
import laconic.network.routing.Endpoint;
import laconic.network.tls.TlsCredentials;
import laconic.network.tls.TlsEngines;

/** Creates the Akka actor systems of members and clients, after checking their port, TLS and serialization settings. */
public final class ActorSystems {

    private ActorSystems() {}

    /**
     * Creates an actor system with remoting. A failure's message is one sentence for the user.
     *
     * @param endpoint carries the system's messages; null for TCP. The guardian must be the first to send any
     */
    public static ActorSystem<Void> create(Behavior<Void> guardian, Config settings, Endpoint endpoint)
            throws ClusterException {
        if (settings.getBoolean("akka.actor.allow-java-serialization")) {
            throw ClusterException.badInput(
                    "akka.actor.allow-java-serialization = on: Java serialization runs code of the sender's choice and"
                            + " stays off");
        }
        String host = settings.getString("akka.remote.artery.canonical.hostname");
        int port = settings.getInt("akka.remote.artery.canonical.port");
        String bindHost = AkkaSettings.bindHost(settings);
        String bound = settings.getString("akka.remote.artery.bind.port");
        int bindPort = bound.isEmpty() ? port : Integer.parseInt(bound);
        // Akka would report a port in use with a stack trace. A ServerSocket would already listen, and then drop the
        // connections of processes that wait for this member.
        try (Socket probe = new Socket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(bindHost, bindPort));
        } catch (IOException e) {
            throw cannotListen("the cluster", bindHost, bindPort, e);
        }
        checkTransport(settings, host, bindHost);
        AkkaInternals.check();
        CompletableFuture<Void> attached = new CompletableFuture<>();
        Behavior<Void> first = Behaviors.setup(context -> {
            attached.join();
            return guardian;
        });
        ActorSystem<Void> created = ActorSystem.create(endpoint == null ? guardian : first, Addresses.SYSTEM, settings);
        try {
            Remoting.patch(Adapter.toClassic(created));
            if (endpoint != null) {
                EndpointTransport.attach(created, endpoint);
            }
        } finally {
            attached.complete(null);
        }
        return created;
    }

    private static void checkTransport(Config settings, String host, String bindHost) throws ClusterException {
        if (settings.hasPath(TlsEngines.DIRECTORY)) {
            Path directory = Path.of(settings.getString(TlsEngines.DIRECTORY));
            TlsCredentials.read(directory).check(host);
            new TlsEngines(directory);
        } else if (!settings.getBoolean(AkkaSettings.PLAINTEXT)
                && !new InetSocketAddress(bindHost, 0).getAddress().isLoopbackAddress()) {
            throw ClusterException.badInput("host = " + bindHost
                    + " is not the loopback and there is no tls.directory: whoever reaches this member"
                    + " could join and command it; set tls.directory, or plaintext = on in a network that you trust");
        }
    }

    public static ClusterException cannotListen(String what, String host, int port, IOException e) {
        return ClusterException.badInput(
                "cannot listen for " + what + " on " + host + ":" + port + ": " + e.getMessage(), e);
    }

    /** Runs a task in a phase of the system's {@link CoordinatedShutdown}. */
    public static void onShutdown(ClassicActorSystemProvider system, String phase, String name, Runnable task) {
        CoordinatedShutdown.get(system).addTask(phase, name, () -> {
            task.run();
            return CompletableFuture.completedFuture(Done.getInstance());
        });
    }
}
