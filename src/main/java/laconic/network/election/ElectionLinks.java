package laconic.network.election;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import laconic.compress.coding.DecodeException;
import laconic.network.auth.Token;
import laconic.network.connection.Access;
import laconic.network.connection.Connection;
import laconic.network.connection.Connection.Welcome;
import laconic.network.connection.Dialer;
import laconic.network.connection.Hello;
import laconic.network.connection.Hello.Purpose;
import laconic.network.socket.Proxy;
import laconic.network.socket.Threads;
import laconic.process.Timeouts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections of an election. Every machine dials every address of the invitation. Requests come from the end that was dialled, which
 * has shown the run's certificate. So a machine with only the token can answer, but never ask.
 *
 * <p>A machine takes the place at which it is first dialled. A name server's answer may be stale, so the machine also dials that address
 * itself. It gives up the place only if another machine answers there.
 */
public final class ElectionLinks {

    /** It is called on any thread. A {@link DecodeException} closes the connection of that message. */
    public interface Receiver {

        /** @param from a machine that this one has dialled, and that has shown the run's certificate */
        void onRequest(String from, byte[] request) throws DecodeException;

        /** @param from a machine that may have only the token. The receiver must check that the bytes are an answer in that name */
        void onAnswer(String from, byte[] answer) throws DecodeException;

        /** Somebody has reached this machine at an address of the invitation. */
        void onPlace(int place);

        /** Another machine answers at this machine's address. */
        void onPlaceLost();

        /** The connection to an address of the invitation has closed. */
        void onDisconnected(int place);

        /** This machine can never take part. */
        void onRefused(String sentence);

        /** The port or a dialler has ended, so the command must end. */
        void onFailure(String sentence);
    }

    private static final Logger LOG = LoggerFactory.getLogger("laconic.cluster");
    private static final long RETRY_MILLIS = 500;

    /** The wait after a refusal. At a proxy, frequent wrong passwords may lock an account. */
    private static final long REFUSED_RETRY_MILLIS = 10_000;

    /** The wait between two checks of the own address doubles up to this limit. Through a proxy each check costs two handshakes' bytes. */
    private static final long CHECK_MILLIS_MAX = 30_000;

    private static final long SIGN_OF_LIFE_NANOS = 2_000_000L * ElectionChannel.HEARTBEAT_MILLIS;
    private static final long POLL_MILLIS = 50;

    /**
     * A process that has dialled this machine.
     *
     * @param started by this machine's clock
     */
    private record Caller(ElectionChannel channel, byte[] fingerprint, String host, long started) {}

    private final Access access;
    private final String id;
    private final Receiver receiver;
    private final Consumer<String> notices;
    private final long started = System.nanoTime();
    private final Map<String, Caller> callers = new ConcurrentHashMap<>();
    private final Map<String, ElectionChannel> dialled = new ConcurrentHashMap<>();
    /** By place, since when that machine refuses this one. */
    private final Map<Integer, Long> refusing = new ConcurrentHashMap<>();

    private final AtomicInteger ownPlace;
    private final BlockingQueue<Integer> takenPlaces = new LinkedBlockingQueue<>();

    private volatile boolean hasMetAnother;
    private volatile boolean isCopy;

    /** @param ownPlace is set here, and {@code access} tells it */
    ElectionLinks(Access access, AtomicInteger ownPlace, String id, Receiver receiver, Consumer<String> notices) {
        this.access = access;
        this.ownPlace = ownPlace;
        this.id = id;
        this.receiver = receiver;
        this.notices = notices;
    }

    void start(Threads threads) {
        IntStream.range(0, addresses().size()).forEach(place -> threads.start(() -> stayConnected(place)));
        threads.start(this::checkPlaces);
        threads.onEnd(this::disconnect);
    }

    private boolean hasFixedLeader() {
        return !access.token().hasElection();
    }

    private List<String> addresses() {
        return access.token().addresses();
    }

    /** Closes all connections. The machines dial each other again. */
    public void disconnect() {
        Stream.concat(dialled.values().stream(), callers.values().stream().map(Caller::channel))
                .forEach(each -> each.threads().end("this machine disconnects"));
    }

    /** Sends a request to all machines that have dialled this one. Sending never waits, and a message may be lost. */
    public void broadcast(byte[] request) {
        callers.values().forEach(each -> each.channel.send(request));
    }

    public void sendRequest(String machine, byte[] request) {
        Optional.ofNullable(callers.get(machine)).ifPresent(each -> each.channel.send(request));
    }

    public void sendAnswer(String machine, byte[] answer) {
        Optional.ofNullable(dialled.get(machine)).ifPresent(each -> each.send(answer));
    }

    /** The machines that have dialled this one and are alive, each with the fingerprint of its process. */
    Map<String, byte[]> liveCallers() {
        long since = System.nanoTime() - SIGN_OF_LIFE_NANOS;
        return callers.entrySet().stream()
                .filter(each -> each.getValue().channel.wasHeardSince(since))
                .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().fingerprint));
    }

    private void stayConnected(int place) throws InterruptedException {
        String address = addresses().get(place);
        Dialer dialer = access.dialer(access.token().serverName());
        while (!isCopy) {
            long pause = RETRY_MILLIS;
            try {
                if (place != ownPlace.get() && !access.outage().isOn()) {
                    use(place, dialer);
                }
            } catch (Connection.Refused | Proxy.Denied e) {
                onRefusal(
                        place,
                        e instanceof Proxy.Denied
                                ? e.getMessage()
                                : "the machine at " + address
                                        + " has another secret, list of leaders, --run or release of Laconic");
                pause = REFUSED_RETRY_MILLIS;
            } catch (IOException e) {
                refusing.remove(place);
                LOG.debug("{} does not answer: {}", address, e.toString());
            } catch (RuntimeException | OutOfMemoryError e) {
                Threads.warn("the connection to " + address + " has failed", e);
            }
            Thread.sleep(pause);
        }
    }

    /** One machine with a wrong secret must not end the others. Nor must an earlier run that is still ending on their ports. */
    private void onRefusal(int place, String sentence) {
        if (hasFixedLeader()) { // The workers' endpoint is refused, too, and says so.
            return;
        }
        long now = System.nanoTime();
        boolean isNews = refusing.putIfAbsent(place, now) == null;
        long lasting = refusing.values().stream()
                .filter(since -> now - since >= Timeouts.current().lateMember().toNanos())
                .count();
        if (!hasMetAnother && 2 * lasting > addresses().size()) {
            receiver.onRefused(sentence + "; all machines need the same invitation");
        } else if (isNews) {
            notices.accept("warning: " + sentence + "; retrying");
        }
    }

    /** Returns when the connection has ended. The welcome has the other machine's identity, and any refusal. */
    private void use(int place, Dialer dialer) throws IOException {
        try (Connection connection = dialer.dial(addresses().get(place))) {
            Token token = access.token();
            Welcome welcome = connection.greet(
                    new Hello.Election(token.secret(), id, System.nanoTime() - started, token.address(), place));
            refusing.remove(place);
            if (!welcome.terms().isEmpty()) {
                isCopy = true;
                receiver.onRefused(welcome.terms());
            } else if (!welcome.name().equals(id)) {
                hasMetAnother = true;
                ElectionChannel channel = new ElectionChannel(connection, access.outage());
                dialled.put(welcome.name(), channel);
                channel.start(message -> receiver.onRequest(welcome.name(), message));
                channel.threads().ended().join();
                dialled.remove(welcome.name(), channel);
                receiver.onDisconnected(place);
            }
        }
    }

    void accept(Connection connection, Hello.Election hello) throws IOException, InterruptedException {
        String machine = hello.machine();
        Caller caller = new Caller(
                new ElectionChannel(connection, access.outage()),
                connection.peerFingerprint(),
                connection.host(),
                System.nanoTime() - hello.ageNanos());
        int place = hello.place();
        if (!hasFixedLeader() && !hello.addresses().equals(access.token().address())
                || place < 0
                || place >= addresses().size()) {
            connection.refuseSecret();
            throw new IOException("the caller has other leaders");
        }
        takePlace(place);
        String refusal = refusalOfCopy(machine, caller);
        connection.welcome(new Welcome(id, refusal));
        if (!refusal.isEmpty() || machine.equals(id)) {
            connection.close();
            return;
        }
        admit(machine, caller, place);
    }

    private synchronized void admit(String machine, Caller caller, int place) throws IOException {
        if (ownPlace.get() != place) {
            throw new IOException("this machine has just given up that address");
        }
        Optional.ofNullable(callers.put(machine, caller))
                .ifPresent(each -> each.channel.threads().end("it has dialled again"));
        caller.channel.threads().ended().thenRun(() -> callers.remove(machine, caller));
        caller.channel.start(message -> receiver.onAnswer(machine, message));
    }

    private synchronized void takePlace(int place) throws IOException {
        if (ownPlace.compareAndSet(Token.NO_PLACE, place)) {
            takenPlaces.add(place);
            receiver.onPlace(place);
        } else if (ownPlace.get() != place) { // A name server may still list an address that this pod has inherited.
            throw new IOException("the caller means another machine");
        }
    }

    private void checkPlaces() throws InterruptedException {
        while (true) {
            String address = addresses().get(takenPlaces.take());
            long pause = RETRY_MILLIS;
            do {
                Thread.sleep(pause);
                pause = Math.min(2 * pause, CHECK_MILLIS_MAX);
            } while (access.outage().isOn() || !answersAnotherAt(address));
            notices.accept("another machine answers at " + address + ", so this machine gives up that address");
            losePlace();
        }
    }

    /** No answer means nothing: behind a router without hairpinning, a machine cannot reach its own address. */
    private boolean answersAnotherAt(String address) {
        Dialer dialer = access.dialer(address);
        try (Connection connection = dialer.dial(address)) {
            return !connection.greet(dialer.call(Purpose.IDENTIFY)).name().equals(id);
        } catch (IOException e) {
            LOG.debug("this machine's address {} does not answer: {}", address, e.toString());
        } catch (RuntimeException | OutOfMemoryError e) {
            Threads.warn("the connection to " + address + " has failed", e);
        }
        return false;
    }

    /** Answers whatever this machine's place is, so two machines can find that each has the other's. */
    void identify(Connection connection) throws IOException {
        try (connection) {
            connection.welcome(new Welcome(id, ""));
        }
    }

    /** The callers have meant the address, so they must dial it again. */
    private synchronized void losePlace() {
        ownPlace.set(Token.NO_PLACE);
        receiver.onPlaceLost();
        callers.values().forEach(each -> each.channel.threads().end("this machine gives up its address"));
    }

    /** Of two live processes with one identity, the younger is refused. The result is empty for no refusal. */
    private String refusalOfCopy(String machine, Caller caller) throws InterruptedException {
        Caller known = callers.get(machine);
        boolean isSecond = machine.equals(id)
                ? !Arrays.equals(caller.fingerprint, access.identity().fingerprint()) && caller.started - started > 0
                : known != null
                        && !Arrays.equals(caller.fingerprint, known.fingerprint)
                        && caller.started - known.started > 0
                        && isAlive(known);
        if (!isSecond) {
            return "";
        }
        if (!hasFixedLeader()) { // Else the copy may still become a further worker.
            notices.accept("warning: a second process of the machine " + machine + " is refused, at " + caller.host);
        }
        return "the machine " + machine + " is in the run already" + (known == null ? "" : ", at " + known.host)
                + ", so this state folder is a copy; give this machine an empty LACONIC_STATE"
                + (hasFixedLeader() ? "" : ", or its own --name");
    }

    /** After a power cut the old connection is still open. So only a new heartbeat shows that its process lives. */
    private static boolean isAlive(Caller known) throws InterruptedException {
        long asked = System.nanoTime();
        while (System.nanoTime() - asked < SIGN_OF_LIFE_NANOS
                && !known.channel.threads().ended().isDone()) {
            if (known.channel.wasHeardSince(asked)) {
                return true;
            }
            Thread.sleep(POLL_MILLIS);
        }
        return false;
    }
}
