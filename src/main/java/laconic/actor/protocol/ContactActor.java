package laconic.actor.protocol;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.receptionist.Receptionist;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import laconic.network.Release;

/** An actor on every cluster member that gives outside clients the list of servers and of members that host nodes. */
public final class ContactActor extends AbstractBehavior<Commands.Contact> {

    /** Members of one kind, as the receptionist knows them. */
    private record ListingChanged(Receptionist.Listing listing) implements Commands.Contact {}

    /** The error message for a cluster that has members but no server. */
    public static final String NO_SERVER =
            "the cluster has no server; a server started with the state directory of the last one continues "
                    + "its runs";

    /** The actor's name on every member. */
    public static final String NAME = "contact";

    private Set<ActorRef<Commands.Server>> servers = Set.of();
    private Set<ActorRef<Commands.Member>> workers = Set.of();
    private Set<ActorRef<Commands.Member>> peers = Set.of();

    public ContactActor(ActorContext<Commands.Contact> context) {
        super(context);
        ActorRef<Receptionist.Listing> listener =
                context.messageAdapter(Receptionist.Listing.class, ListingChanged::new);
        Stream.of(Services.SERVERS, Services.WORKERS, Services.PEERS)
                .forEach(kind -> context.getSystem().receptionist().tell(Receptionist.subscribe(kind, listener)));
    }

    /** The contact actor of the member at {@code hostPort}. */
    public static ActorRef<Commands.Contact> at(String hostPort, ActorSystem<?> from) {
        return ActorRefResolver.get(from).resolveActorRef(Addresses.address(hostPort) + "/user/" + NAME);
    }

    /** The error message for contacts that have not answered within this time. */
    public static String noAnswerMessage(List<ActorRef<Commands.Contact>> contacts, Duration time) {
        return "no cluster answered at " + Addresses.name(contacts.get(0)) + " within " + time.toSeconds() + " s";
    }

    @Override
    public Receive<Commands.Contact> createReceive() {
        return newReceiveBuilder()
                .onMessage(ListingChanged.class, this::here)
                .onMessage(Control.Find.class, this::find)
                .build();
    }

    private Behavior<Commands.Contact> here(ListingChanged here) {
        Receptionist.Listing listing = here.listing;
        if (listing.isForKey(Services.SERVERS)) {
            servers = listing.getServiceInstances(Services.SERVERS);
        } else if (listing.isForKey(Services.WORKERS)) {
            workers = listing.getServiceInstances(Services.WORKERS);
        } else {
            peers = listing.getServiceInstances(Services.PEERS);
        }
        return this;
    }

    private Behavior<Commands.Contact> find(Control.Find find) {
        List<ActorRef<Commands.Member>> hosts =
                Stream.concat(workers.stream(), peers.stream()).toList();
        find.client().tell(new Control.Found(List.copyOf(servers), hosts, Release.NUMBER));
        return this;
    }
}
