package laconic.actor.member;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.actor.typed.receptionist.Receptionist;
import akka.cluster.Cluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import laconic.actor.protocol.Addresses;
import laconic.actor.protocol.Commands;
import laconic.actor.protocol.ContactActor;
import laconic.actor.protocol.Control;
import laconic.actor.protocol.Services;
import laconic.actor.wire.EndpointTransport;
import laconic.network.tls.PortProbe;
import laconic.process.Timeouts;
import laconic.store.CheckedFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the list of members in a file, so that a restarted server can rejoin its old cluster through them. Otherwise a server that is its
 * own only seed would start a second cluster, unknown to the waiting members. The file holds actor references, which no later process
 * reuses. So a foreign cluster at a former member's address is not joined.
 */
final class KnownMembers extends AbstractBehavior<Commands.Known> {

    /** Whether any former member's address accepts connections. */
    private record Listening(boolean present) implements Commands.Known {}

    private enum Time implements Commands.Known {
        /** Time to request the list of members. */
        POLL,
        /** Members that have not replied, or admitted this server, by now may be gone. */
        GONE
    }

    /** The file's name in the server's state directory. */
    static final String FILE = "members";

    /** Begins the line of a member whose cluster has ended. */
    static final String DISMISSED = "-";

    private static final Logger LOG = LoggerFactory.getLogger("laconic.cluster");
    private static final Duration EVERY = Duration.ofSeconds(1);
    private static final Duration REPLY_TIMEOUT = Timeouts.current().formerMembers();
    /**
     * How often to wait for members that accept connections but do not reply, as on a busy machine. The total is shorter than the time for
     * which a member with nodes waits for a server that has not found it ({@link ServerWatch#STRAY_AFTER}).
     */
    private static final int WAITS_MAX = 4;

    private final Path states;
    private final List<String> seeds;
    private final ActorRef<Commands.Contact> contact;
    private final Cluster cluster = Cluster.get(getContext().getSystem());
    private final ActorRefResolver names = ActorRefResolver.get(getContext().getSystem());
    private List<String> known;
    private final List<ActorRef<Commands.Contact>> formerContacts;
    private final TimerScheduler<Commands.Known> timers;
    private boolean joining;
    private boolean answered;
    private int waited;

    private KnownMembers(
            ActorContext<Commands.Known> context,
            TimerScheduler<Commands.Known> timers,
            Path states,
            List<String> seeds,
            ActorRef<Commands.Contact> contact) {
        super(context);
        this.timers = timers;
        this.states = states;
        this.seeds = seeds;
        this.contact = contact;
        known = read(states).stream()
                .filter(each -> !each.startsWith(DISMISSED))
                .toList();
        formerContacts = known.stream()
                .map(each -> each.replaceFirst("^[^@]*@([^/]*)/.*", "$1"))
                .distinct()
                .map(each -> ContactActor.at(each, context.getSystem()))
                .toList();
        formerContacts.forEach(this::find);
        // A server may be killed just after a member has come, before the next poll.
        context.getSystem()
                .receptionist()
                .tell(Receptionist.subscribe(
                        Services.WORKERS, context.messageAdapter(Receptionist.Listing.class, changed -> Time.POLL)));
        if (known.isEmpty()) {
            join(List.of());
        }
    }

    /** Joins a cluster, and then keeps the file up to date. {@code seeds} are host:port; {@code contact} is this member's. */
    static Behavior<Commands.Known> create(Path states, List<String> seeds, ActorRef<Commands.Contact> contact) {
        return Behaviors.withTimers(timers -> {
            timers.startTimerWithFixedDelay(Time.POLL, EVERY);
            timers.startSingleTimer(Time.GONE, REPLY_TIMEOUT);
            return Behaviors.setup(context -> new KnownMembers(context, timers, states, seeds, contact));
        });
    }

    @Override
    public Receive<Commands.Known> createReceive() {
        return newReceiveBuilder()
                .onMessage(Control.Found.class, this::found)
                .onMessageEquals(Time.POLL, () -> {
                    (joining ? List.of(contact) : formerContacts).forEach(this::find);
                    return this;
                })
                .onMessageEquals(Time.GONE, this::gone)
                .onMessage(Listening.class, it -> {
                    if (it.present && !answered && ++waited < WAITS_MAX) {
                        timers.startSingleTimer(Time.GONE, REPLY_TIMEOUT);
                    } else {
                        join(List.of());
                    }
                    return this;
                })
                .build();
    }

    private Behavior<Commands.Known> gone() {
        if (joining) {
            join(List.of());
            return this;
        }
        List<String> addresses = formerContacts.stream().map(Addresses::name).toList();
        EndpointTransport transport = EndpointTransport.of(getContext().getSystem());
        Predicate<String> listens = transport == null
                ? each -> PortProbe.isListening(PortProbe.at(each))
                : transport.endpoint()::isConnected;
        getContext()
                .pipeToSelf(
                        CompletableFuture.supplyAsync(
                                () -> addresses.stream().anyMatch(listens),
                                getContext().getSystem().dispatchers().lookup(DispatcherSelector.blocking())),
                        (present, e) -> new Listening(present != null && present));
        return this;
    }

    private void find(ActorRef<Commands.Contact> of) {
        of.tell(new Control.Find(getContext().getSelf().narrow()));
    }

    private Behavior<Commands.Known> found(Control.Found found) {
        List<ActorRef<?>> present = Stream.<ActorRef<?>>concat(found.servers().stream(), found.hosts().stream())
                .filter(each -> each.path().address().hasGlobalScope())
                .toList();
        List<String> now =
                present.stream().map(names::toSerializationFormat).sorted().toList();
        if (!joining) {
            answered = true;
            if (now.stream().anyMatch(known::contains)) {
                join(present.stream().map(each -> each.path().address()).toList());
            }
        } else if (!now.isEmpty() && !now.equals(known)) {
            known = now;
            write();
        }
        return this;
    }

    /**
     * Joins through the found members, then the seeds. Only the first seed may start a cluster, so this server starts none beside theirs.
     * If they disappear before admitting it, it joins through the seeds alone.
     */
    private void join(List<Address> found) {
        joining = true;
        Stream<Address> own = seeds.stream().map(Addresses::parse);
        cluster.joinSeedNodes(Stream.concat(found.stream(), own).distinct().toList());
        if (!found.isEmpty()) {
            timers.startSingleTimer(Time.GONE, REPLY_TIMEOUT.multipliedBy(2));
        }
    }

    /** How many members in the file can host the run's nodes; 0 without a file. */
    static int hosts(Path states, boolean peerToPeer) {
        String kinds = peerToPeer ? ".*/user/(worker|peer)#.*" : ".*/user/worker#.*";
        return states == null
                ? 0
                : (int) read(states).stream()
                        .filter(each -> each.matches(kinds))
                        .count();
    }

    static List<String> read(Path states) {
        Path file = states.resolve(FILE);
        try {
            return CheckedFile.textIfIntact(file).orElse("").lines().toList();
        } catch (IOException e) {
            LOG.warn("{} cannot be read, so this server finds members through its seeds only: {}", file, e.toString());
            return List.of();
        }
    }

    /** A write error is only logged: a member that is missing from the file finds the server by itself. */
    private void write() {
        try {
            new FormerMembers(states).write(known);
        } catch (IOException e) {
            LOG.warn("{} cannot be written: {}", states.resolve(FILE), e.toString());
        }
    }
}
