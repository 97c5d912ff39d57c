package laconic.network.election;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import laconic.compress.coding.DecodeException;
import laconic.network.auth.Pass;
import laconic.network.auth.Token;
import laconic.network.connection.Access;
import laconic.network.connection.Connection;
import laconic.network.connection.Connection.Welcome;
import laconic.network.connection.Dialer;
import laconic.network.connection.Hello;
import laconic.network.connection.Hello.Purpose;
import laconic.network.socket.Failures;
import laconic.network.socket.Lifetime;
import laconic.network.socket.Proxy;
import laconic.process.Timeouts;

/**
 * The connections of an election. Every machine dials every address of the invitation. Requests come from the end that was dialled, which
 * has shown the run's certificate. So a machine with only the token can answer, but never ask.
 *
 * <p>A machine takes the place at which it is first dialled. A name server's answer may be stale, so the machine also dials that address
 * itself. It gives up the place only if another machine answers there.
 */
public final class ElectionLinks {

    /** It is called on any thread, and must not wait. A {@link DecodeException} closes the connection of that message. */
    public interface Receiver {

        /** @param from a machine that this one has dialled, and that has shown the run's certificate */
        void onRequest(String from, byte[] request) throws DecodeException;

        /** @param from a machine that may have only the token. The receiver must check that the bytes are an answer in that name */
        void onAnswer(String from, byte[] answer) throws DecodeException;

        /** Somebody has reached this machine at an address of the invitation. */
        void onPlace(int place);

        /** Another machine answers at this machine's address. */
        void onPlaceLost();

        /** A direct connection to an address of the invitation has closed, so the process there has probably ended. */
        void onDisconnected(int place);

        /** This machine can never take part. */
        void onRefused(String sentence);

        /** The owner has removed this machine, or the leader has other code. */
        void onExcluded(String sentence);

        /** The port or a dialler has ended, so the command must end. */
        void onFailure(String sentence);
    }

    private static final long RETRY_MILLIS = 500;

    /** The wait after a refusal. At a proxy, frequent wrong passwords may lock an account. */
    private static final long REFUSED_RETRY_MILLIS = 10_000;

    /** The wait between two checks of the own address doubles up to this limit. Through a proxy each check costs two handshakes' bytes. */
    private static final long CHECK_MILLIS_MAX = 30_000;

    private static final long SIGN_OF_LIFE_NANOS = 2_000_000L * ElectionChannel.HEARTBEAT_MILLIS;

    /**
     * A live machine that has dialled this one.
     *
     * @param fingerprint of its process
     */
    public record Visitor(String id, Pass pass, String host, byte[] fingerprint, long started) {}

    /**
     * A process that has dialled this machine.
     *
     * @param started by this machine's clock
     */
    private record Caller(ElectionChannel channel, Pass pass, byte[] fingerprint, String host, long started) {}

    private final Access access;
    private final Lifetime lifetime;
    private final String id;
    private final Receiver receiver;
    private final Consumer<String> notices;
    private final long started = System.nanoTime();
    private final Map<String, Caller> callers = new ConcurrentHashMap<>();
    private final Map<String, ElectionChannel> dialled = new ConcurrentHashMap<>();
    /** By place, since when that machine refuses this one. */
    private final Map<Integer, Long> refusing = new ConcurrentHashMap<>();

    /** The names that two machines have used at once. */
    private final Set<String> namesakes = ConcurrentHashMap.newKeySet();

    private final AtomicInteger ownPlace;

    private volatile boolean hasMetAnother;
    private volatile boolean isCopy;

    /** @param ownPlace is set here, and {@code access} tells it */
    ElectionLinks(
            Access access,
            Lifetime lifetime,
            AtomicInteger ownPlace,
            String id,
            Receiver receiver,
            Consumer<String> notices) {
        this.lifetime = lifetime;
        this.access = access;
        this.ownPlace = ownPlace;
        this.id = id;
        this.receiver = receiver;
        this.notices = notices;
    }

    void start() {
        Dialer dialer = access.dialer(access.token().serverName());
        IntStream.range(0, addresses().size()).forEach(place -> lifetime.execute(() -> stayConnected(place, dialer)));
        lifetime.onEnd(this::disconnect);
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
                .forEach(ElectionChannel::close);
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

    public List<Visitor> visitors() {
        long since = System.nanoTime() - SIGN_OF_LIFE_NANOS;
        List<Visitor> live = new ArrayList<>();
        callers.forEach((machine, caller) -> {
            if (caller.channel.wasHeardSince(since)) {
                live.add(new Visitor(machine, caller.pass, caller.host, caller.fingerprint, caller.started));
            }
        });
        return live;
    }

    private void stayConnected(int place, Dialer dialer) {
        if (isCopy) {
            return;
        }
        CompletableFuture<?> used =
                place == ownPlace.get() ? CompletableFuture.completedFuture(null) : use(place, dialer);
        used.whenComplete((ended, failure) -> lifetime.execute(() -> {
            long pause = failure == null ? RETRY_MILLIS : pauseAfter(Failures.cause(failure), place);
            lifetime.after(pause, () -> stayConnected(place, dialer));
        }));
    }

    private long pauseAfter(Throwable failure, int place) {
        String address = addresses().get(place);
        if (failure instanceof Proxy.Denied) {
            onRefusal(place, failure.getMessage());
        } else if (failure instanceof Connection.Removed) {
            receiver.onExcluded(failure.getMessage());
        } else if (failure instanceof Connection.Refused) {
            onRefusal(
                    place,
                    "the machine at " + address + " has another secret, list of leaders, --run or release of Laconic");
        } else {
            refusing.remove(place);
            Failures.log("the connection to " + address + " has failed", failure);
            return RETRY_MILLIS;
        }
        return REFUSED_RETRY_MILLIS;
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

    /** The result completes when the connection has ended. */
    private CompletableFuture<?> use(int place, Dialer dialer) {
        Token token = access.token();
        return dialer.open(
                        addresses().get(place),
                        () -> new Hello.Election(token.pass(), id, System.nanoTime() - started, token.address(), place),
                        (connection, welcome) -> onWelcome(place, connection, welcome))
                .thenCompose(ended -> ended);
    }

    /** The welcome has the other machine's identity, and any refusal. */
    private CompletableFuture<?> onWelcome(int place, Connection connection, Welcome welcome) {
        refusing.remove(place);
        if (!welcome.terms().isEmpty()) {
            isCopy = true;
            receiver.onRefused(welcome.terms());
        }
        if (isCopy || welcome.name().equals(id)) {
            connection.close();
            return connection.tcp().closed();
        }
        hasMetAnother = true;
        ElectionChannel channel = new ElectionChannel(connection);
        dialled.put(welcome.name(), channel);
        start(channel, channel.afterEnds(message -> receiver.onRequest(welcome.name(), message)));
        return channel.closed().thenRun(() -> {
            dialled.remove(welcome.name(), channel);
            if (channel.isDirect()) {
                receiver.onDisconnected(place);
            }
        });
    }

    private void start(ElectionChannel channel, ElectionChannel.Receiver messages) {
        channel.start(messages);
        if (lifetime.hasEnded()) {
            channel.close();
        }
    }

    void accept(Connection connection, Hello.Election hello) throws IOException {
        String machine = hello.machine();
        int place = hello.place();
        if (!hasFixedLeader() && !hello.addresses().equals(access.token().address())
                || !mayHave(hello.pass(), machine)
                || place < 0
                || place >= addresses().size()) {
            connection.refuseSecret();
            return;
        }
        takePlace(place);
        Caller caller = new Caller(
                new ElectionChannel(connection),
                hello.pass(),
                connection.peerFingerprint(),
                connection.host(),
                System.nanoTime() - hello.ageNanos());
        Caller known = callers.get(machine);
        CompletableFuture<Boolean> isSecond = isSecond(machine, caller, known);
        connection.after(isSecond, () -> {
            if (isSecond.join()) {
                connection.welcomeAndClose(new Welcome(id, refusalOfCopy(machine, caller, known)));
            } else if (machine.equals(id)) {
                connection.welcomeAndClose(new Welcome(id, ""));
            } else {
                connection.welcome(new Welcome(id, ""));
                caller.channel.tellEnds();
                admit(machine, caller, place);
                warnOfNamesake(machine, caller);
            }
        });
    }

    /** Only a new heartbeat shows that the other machine lives. It may be this machine's earlier process, with a lost disk. */
    private void warnOfNamesake(String machine, Caller caller) {
        caller.pass
                .provenName()
                .ifPresent(name -> callers.forEach((other, known) -> {
                    if (!other.equals(machine) && known.pass.provenName().equals(Optional.of(name))) {
                        known.channel.isHeardWithin(SIGN_OF_LIFE_NANOS).thenAccept(lives -> {
                            if (lives && namesakes.add(name)) {
                                notices.accept("warning: two machines use the token of " + name + ", at " + known.host
                                        + " and " + caller.host + "; laconic remove " + name + " would end both");
                            }
                        });
                    }
                }));
    }

    /** A voter's identity begins with its name. Under a fixed leader an identity outlives its name, and has no vote. */
    private boolean mayHave(Pass pass, String identity) {
        return hasFixedLeader()
                || pass.provenName()
                        .map(name -> identity.startsWith(name + "/"))
                        .orElse(true);
    }

    private synchronized void admit(String machine, Caller caller, int place) throws IOException {
        if (ownPlace.get() != place) {
            throw new IOException("this machine has just given up that address");
        }
        Optional.ofNullable(callers.put(machine, caller)).ifPresent(earlier -> earlier.channel.close());
        caller.channel.closed().thenRun(() -> callers.remove(machine, caller));
        start(caller.channel, message -> receiver.onAnswer(machine, message));
    }

    private synchronized void takePlace(int place) throws IOException {
        if (ownPlace.compareAndSet(Token.NO_PLACE, place)) {
            checkPlace(addresses().get(place), RETRY_MILLIS);
            receiver.onPlace(place);
        } else if (ownPlace.get() != place) { // A name server may still list an address that this pod has inherited.
            throw new IOException("the caller means another machine");
        }
    }

    private void checkPlace(String address, long pause) {
        lifetime.after(
                pause,
                () -> answersAnotherAt(address)
                        .thenAccept(isTaken -> lifetime.execute(() -> {
                            if (isTaken) {
                                notices.accept("another machine answers at " + address
                                        + ", so this machine gives up that address");
                                losePlace();
                            } else {
                                checkPlace(address, Math.min(2 * pause, CHECK_MILLIS_MAX));
                            }
                        })));
    }

    /** No answer means nothing: behind a router without hairpinning, a machine cannot reach its own address. */
    private CompletableFuture<Boolean> answersAnotherAt(String address) {
        Dialer dialer = access.dialer(address);
        return dialer.ask(address, dialer.call(Purpose.IDENTIFY))
                .thenApply(welcome -> !welcome.name().equals(id))
                .exceptionally(failure -> {
                    Failures.log("the connection to this machine's address " + address + " has failed", failure);
                    return false;
                });
    }

    /** Answers whatever this machine's place is, so two machines can find that each has the other's. */
    void identify(Connection connection) {
        connection.welcomeAndClose(new Welcome(id, ""));
    }

    /** The callers have meant the address, so they must dial it again. */
    private synchronized void losePlace() {
        ownPlace.set(Token.NO_PLACE);
        receiver.onPlaceLost();
        callers.values().forEach(each -> each.channel.close());
    }

    /**
     * Whether the caller is the younger of two live processes with one identity. After a power cut the old connection is still open. So
     * only a new heartbeat shows that its process lives.
     *
     * @param known the earlier caller with that identity; null for none
     */
    private CompletableFuture<Boolean> isSecond(String machine, Caller caller, Caller known) {
        if (machine.equals(id)) {
            return CompletableFuture.completedFuture(
                    !Arrays.equals(caller.fingerprint, access.identity().fingerprint())
                            && caller.started - started > 0);
        }
        boolean isYounger = known != null
                && !Arrays.equals(caller.fingerprint, known.fingerprint)
                && caller.started - known.started > 0;
        return isYounger ? known.channel.isHeardWithin(SIGN_OF_LIFE_NANOS) : CompletableFuture.completedFuture(false);
    }

    private String refusalOfCopy(String machine, Caller caller, Caller known) {
        if (!hasFixedLeader()) { // Else the copy may still become a further worker.
            notices.accept("warning: a second process of the machine " + machine + " is refused, at " + caller.host);
        }
        return "the machine " + machine + " is in the run already" + (known == null ? "" : ", at " + known.host)
                + ", so this state folder is a copy; give this machine an empty LACONIC_STATE"
                + (hasFixedLeader() ? "" : ", or its own --name");
    }
}
