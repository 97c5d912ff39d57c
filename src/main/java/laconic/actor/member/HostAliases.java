package laconic.actor.member;

import akka.actor.ActorSystem;
import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.Behavior;
import akka.actor.typed.eventstream.EventStream;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.event.LogMarker;
import akka.event.Logging;
import akka.event.slf4j.Slf4jLoggingFilter;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import laconic.actor.client.ClientSystem;
import laconic.actor.protocol.Addresses;
import laconic.actor.protocol.Commands;
import laconic.actor.protocol.Control;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets members and clients reach a member by an alias of its host name, such as {@code localhost} for 127.0.0.1. Akka drops such handshakes
 * and only logs a warning. {@link #aliasResponder} reads the warning and has the list of members sent to the caller. {@link #seedResolver} then joins
 * with the real name. A client treats that list as the reply to its own request.
 */
final class HostAliases {

    /** A log filter that passes the warnings which {@link #aliasResponder} reads, at any log level. */
    static final class Filter extends Slf4jLoggingFilter {

        Filter(ActorSystem.Settings settings, akka.event.EventStream stream) {
            super(settings, stream);
        }

        private static boolean needed(Class<?> logs) {
            return logs.getName().startsWith("akka.remote.artery.InboundHandshake");
        }

        @Override
        public boolean isWarningEnabled(Class<?> logs, String source) {
            return needed(logs) || super.isWarningEnabled(logs, source);
        }

        @Override
        public boolean isWarningEnabled(Class<?> logs, String source, LogMarker marker) {
            return needed(logs) || super.isWarningEnabled(logs, source, marker);
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger("laconic.cluster");
    private static final Pattern DROPPED = Pattern.compile(
            "Request from \\[([^\\]#]+)[^\\]]*] addressed to unknown local address \\[[^@\\]]+@([^\\]]+)]");
    private static final int LOGGED_MAX = 100;

    private HostAliases() {}

    /** Whether a seed is this member ({@code own}, host:port) under any name. False if the name also resolves to other machines. */
    static boolean isThis(String seed, String own) {
        if (port(seed) != port(own)) {
            return false;
        }
        try {
            List<InetAddress> ownAddresses = List.of(InetAddress.getAllByName(host(own)));
            List<InetAddress> seedAddresses = List.of(InetAddress.getAllByName(host(seed)));
            return seedAddresses.stream().anyMatch(ownAddresses::contains)
                    && seedAddresses.stream().allMatch(HostAliases::isOfThisMachine);
        } catch (UnknownHostException e) {
            return false;
        }
    }

    static boolean isOfThisMachine(InetAddress address) {
        try {
            return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException e) {
            return false;
        }
    }

    /** The actor that replies, through this member's {@code contact}, to callers that use an alias. */
    static Behavior<Logging.Warning> aliasResponder(ActorRef<Commands.Contact> contact) {
        return Behaviors.setup(context -> {
            context.getSystem()
                    .eventStream()
                    .tell(new EventStream.Subscribe<>(Logging.Warning.class, context.getSelf()));
            String own = Addresses.hostPort(context.getSystem().address());
            Set<String> logged = new HashSet<>();
            return Behaviors.receiveMessage(warning -> {
                Matcher dropped = DROPPED.matcher(String.valueOf(warning.message()));
                if (dropped.find()) {
                    contact.tell(new Control.Find(ActorRefResolver.get(context.getSystem())
                            .resolveActorRef(dropped.group(1) + "/user/" + ClientSystem.ACTOR)));
                    if (logged.size() < LOGGED_MAX && logged.add(dropped.group(2))) {
                        LOG.info(
                                "{} calls this member {}; it goes by {}, and tells whoever calls it otherwise",
                                hostPort(dropped.group(1)),
                                dropped.group(2),
                                own);
                    }
                }
                return Behaviors.same();
            });
        });
    }

    /**
     * The actor that adds the real names to the seeds, until this member is in a cluster.
     *
     * @param seeds as host:port
     * @param onServerName receives each server's real name, as host:port
     */
    static Behavior<Control.Found> seedResolver(Collection<String> seeds, Consumer<String> onServerName) {
        return Behaviors.setup(context -> {
            Cluster cluster = Cluster.get(context.getSystem());
            Set<Address> addresses = new LinkedHashSet<>();
            seeds.forEach(seed -> addresses.add(Addresses.parse(seed)));
            Set<Integer> ports = addresses.stream().map(HostAliases::port).collect(Collectors.toSet());
            return Behaviors.receiveMessage(found -> {
                if (cluster.state().getMembers().iterator().hasNext()) {
                    return Behaviors.same();
                }
                found.servers().forEach(server -> onServerName.accept(Addresses.name(server)));
                // A member on another port is no seed. It may belong to a foreign cluster at a former member's address.
                List<Address> names = Stream.<ActorRef<?>>concat(found.servers().stream(), found.hosts().stream())
                        .map(each -> each.path().address())
                        .filter(name -> ports.contains(port(name)))
                        .toList();
                if (addresses.addAll(names)) {
                    cluster.joinSeedNodes(List.copyOf(addresses));
                }
                return Behaviors.same();
            });
        });
    }

    /** Extracts host:port from an Akka address. */
    private static String hostPort(String address) {
        return address.substring(address.indexOf('@') + 1);
    }

    private static String host(String hostPort) {
        return hostPort.substring(0, hostPort.lastIndexOf(':'));
    }

    private static int port(String hostPort) {
        return Integer.parseInt(hostPort.substring(hostPort.lastIndexOf(':') + 1));
    }

    private static int port(Address address) {
        return address.getPort().orElse(-1);
    }
}
