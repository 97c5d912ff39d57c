package laconic.actor.member;

import akka.actor.typed.ActorSystem;
import akka.discovery.Discovery;
import akka.management.cluster.bootstrap.ClusterBootstrap;
import akka.management.javadsl.AkkaManagement;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import laconic.network.ClusterException;

/**
 * Lets members without fixed addresses find each other through service discovery and Akka's cluster bootstrap. Bootstrap asks each
 * discovered contact point for its cluster. Only if enough of them have none does the member with the lowest address start one.
 */
final class Rendezvous {

    private static final Duration LOOK_UP = Duration.ofSeconds(10);
    private static final String DISCOVERY = "akka.management.cluster.bootstrap.contact-point-discovery.";

    private Rendezvous() {}

    /**
     * Starts discovery.
     *
     * @throws ClusterException if this member's contact-point port is in use
     */
    static void start(ActorSystem<Void> system) throws ClusterException {
        try {
            AkkaManagement.get(system)
                    .start()
                    .toCompletableFuture()
                    .orTimeout(LOOK_UP.toSeconds(), TimeUnit.SECONDS)
                    .join();
        } catch (CompletionException e) {
            throw ClusterException.badInput(
                    "cannot listen for contact points: " + e.getCause().getMessage(), e);
        }
        ClusterBootstrap.get(system).start();
    }

    /** Describes what discovery finds, to explain a failed join to the user. */
    static String found(ActorSystem<Void> system) {
        String service = system.settings().config().getString(DISCOVERY + "service-name");
        int wanted = system.settings().config().getInt(DISCOVERY + "required-contact-point-nr");
        String what = "service " + service + " by " + system.settings().config().getString("akka.discovery.method");
        try {
            int there = Discovery.get(system)
                    .discovery()
                    .lookup(service, LOOK_UP)
                    .toCompletableFuture()
                    .join()
                    .getAddresses()
                    .size();
            return what + " has " + there + " contact points, " + wanted + " are needed to begin a cluster";
        } catch (CompletionException e) {
            return what + " cannot be looked up: " + e.getCause();
        }
    }
}
