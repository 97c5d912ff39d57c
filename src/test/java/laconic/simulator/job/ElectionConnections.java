package laconic.simulator.job;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import laconic.job.Ending;
import laconic.job.Voting;
import laconic.job.VotingPort;
import laconic.job.election.ElectionMessage;
import laconic.job.election.Participant;
import laconic.job.election.Promise;
import laconic.simulator.job.SimulatedNetwork.Connection;

/** One command's connections of the election, as {@link laconic.network.election.ElectionLinks} keeps them, and its stored votes. */
final class ElectionConnections implements VotingPort {

    private static final int NO_PLACE = Participant.NO_PLACE;
    private static final long RETRY = Clock.SECOND / 2;
    private static final long SILENCE = 8 * Clock.SECOND;
    private static final long SIGN_OF_LIFE = 2 * Clock.SECOND;
    private static final long CHECK_MAX = 30 * Clock.SECOND;

    private final World world;
    private final Command own;
    private final Connection[] dialled;
    private final Map<String, Connection> callers = new TreeMap<>();

    /** Null until the port is open. */
    private Consumer<Voting.Event> receiver;

    private int place;

    ElectionConnections(World world, Command own) {
        this.world = world;
        this.own = own;
        dialled = new Connection[world.shape.addresses()];
        place = knownPlace().orElse(NO_PLACE);
    }

    @Override
    public Promise stored() {
        return own.files.promise;
    }

    @Override
    public CompletableFuture<Void> store(Promise promise) {
        return own.computer.stateDisk.write(own.mailbox, () -> own.files.promise = promise);
    }

    @Override
    public OptionalInt knownPlace() {
        return world.shape.hasFixedLeader() && own.computer.index == 0 ? OptionalInt.of(0) : OptionalInt.empty();
    }

    void exclude(String sentence) {
        receiver.accept(new Voting.Excluded(Ending.badInput(sentence)));
    }

    @Override
    public void connect(Consumer<Voting.Event> to) {
        receiver = to;
        own.mailbox.every(RETRY, () -> {
            int first = world.random.nextInt(dialled.length);
            for (int k = 0; k < dialled.length; k++) {
                dial((first + k) % dialled.length);
            }
        });
    }

    private boolean listens() {
        return receiver != null && own.computer.hasInvitation();
    }

    private void dial(int at) {
        if (at == place || dialled[at] != null && dialled[at].isOpen()) {
            return;
        }
        Command other = world.network
                .dial(own, at)
                .filter(each -> each.election.listens())
                .orElse(null);
        if (other != null && other.election.takes(at) && other != own) {
            dialled[at] =
                    world.network.connect(own, other, SILENCE, () -> receiver.accept(new Voting.Disconnected(at)));
            Optional.ofNullable(other.election.callers.put(own.files.identity, dialled[at]))
                    .ifPresent(Connection::abort);
        }
    }

    private boolean takes(int at) {
        if (place == NO_PLACE) {
            place = at;
            receiver.accept(new Voting.PlaceFound(at));
            checkPlace(RETRY);
        }
        return place == at;
    }

    private void checkPlace(long pause) {
        own.mailbox.after(pause, () -> {
            if (world.network
                    .dial(own, place)
                    .filter(each -> each != own && each.election.listens())
                    .isEmpty()) {
                checkPlace(Math.min(2 * pause, CHECK_MAX));
                return;
            }
            world.story.tell(own, Episode.PLACE_LOST, "address-" + place);
            place = NO_PLACE;
            receiver.accept(new Voting.PlaceLost());
            callers.values().forEach(Connection::abort);
        });
    }

    /** The other machines that train, have dialled this one, and are alive. */
    List<Command> liveTrainers() {
        return callers.values().stream()
                .filter(each -> each.isOpen() && each.silence() < SIGN_OF_LIFE && each.dialler.computer.trains())
                .map(each -> each.dialler)
                .toList();
    }

    @Override
    public void broadcast(ElectionMessage.Request request) {
        callers.values().forEach(each -> send(each, each.dialler, request));
    }

    @Override
    public void send(String machine, ElectionMessage message) {
        if (message instanceof ElectionMessage.Request) {
            Optional.ofNullable(callers.get(machine)).ifPresent(each -> send(each, each.dialler, message));
            return;
        }
        for (Connection each : dialled) {
            if (each != null && each.listener.files.identity.equals(machine)) {
                send(each, each.listener, message);
            }
        }
    }

    private void send(Connection connection, Command to, ElectionMessage message) {
        connection.send(to, () -> to.election.receiver.accept(new Voting.Received(own.files.identity, message)));
    }

    @Override
    public void disconnect() {
        Stream.concat(Stream.of(dialled).filter(Objects::nonNull), callers.values().stream())
                .forEach(Connection::abort);
    }
}
