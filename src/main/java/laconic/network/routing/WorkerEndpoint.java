package laconic.network.routing;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.Records;
import laconic.network.ClusterException;
import laconic.network.auth.TlsIdentity;
import laconic.network.auth.Token;
import laconic.network.connection.Access;
import laconic.network.connection.Connection;
import laconic.network.connection.Connection.Welcome;
import laconic.network.connection.Dialer;
import laconic.network.connection.Hello;
import laconic.network.connection.Listener;
import laconic.network.connection.Silence;
import laconic.network.link.Link;
import laconic.network.link.LinkDialer;
import laconic.network.link.Packet;
import laconic.network.socket.Bandwidth;
import laconic.network.socket.EventLoops;
import laconic.network.socket.Failures;
import laconic.network.socket.HostPort;
import laconic.network.socket.Lifetime;
import laconic.network.socket.Proxy;
import laconic.network.socket.ProxySettings;
import laconic.node.event.Fault;
import laconic.node.event.MeasuredLinks;

/** The endpoint of {@code laconic join --token}. It dials the server endpoint and the endpoints that listen, again whenever a link ends. */
public final class WorkerEndpoint extends Endpoint {

    private static final long RETRY_MILLIS = 500;

    /** The wait before an endpoint is dialled again. Meanwhile the server endpoint relays the frames. */
    private static final long PEER_RETRY_MILLIS = 5000;

    /** The wait after a proxy's denial during a run. Frequent wrong passwords may lock an account. */
    private static final long DENIED_RETRY_MILLIS = 30_000;

    private static final String MOVED = "the lead has moved";

    private final ProxySettings proxies;
    private final Consumer<String> notices;
    private final CompletableFuture<Welcome> welcome = new CompletableFuture<>();
    private final CompletableFuture<String> refusal = new CompletableFuture<>();
    private final CompletableFuture<String> exclusion = new CompletableFuture<>();
    private final CompletableFuture<Void> end = new CompletableFuture<>();
    private final Set<String> dialled = ConcurrentHashMap.newKeySet();
    private final PeerGate gate = new PeerGate();
    private volatile Function<String, Optional<String>> objection = terms -> Optional.empty();
    private volatile MeasuredLinks measured = MeasuredLinks.UNKNOWN;
    private volatile Consumer<Fault> crash = fault -> {};
    private volatile EndpointDirectory directory = EndpointDirectory.EMPTY;
    /** Why the last attempt to reach the server endpoint has failed; null if none has. */
    private volatile Throwable obstacle;

    /** The attempts to reach the present server. */
    private Lifetime dialling = new Lifetime("the dialler", lifetime().loop());

    private final AtomicReference<Set<String>> survivors = new AtomicReference<>();
    private final Set<String> removed = ConcurrentHashMap.newKeySet();
    private volatile Runnable beforeFault = () -> {};

    public WorkerEndpoint(Access access, Consumer<String> notices) throws ClusterException {
        super(access);
        proxies = access.proxies();
        Proxy proxy;
        try {
            proxy = proxies.proxyFor(HostPort.parse(token().addresses().get(0)));
        } catch (Proxy.Denied e) {
            throw ClusterException.badInput(e.getMessage(), e);
        }
        this.notices = notices;
        if (proxy != null) {
            notices.accept("this machine connects through " + proxy);
        }
        lifetime().onEnd(this::stopDialling);
    }

    /**
     * Returns when the server endpoint has admitted this one.
     *
     * @param port on which to listen; null for none, 0 for any
     * @throws ClusterException if the server endpoint refuses the token or does not answer in time, or the proxy denies the connection
     */
    public static WorkerEndpoint open(Token token, Integer port, Duration timeout, Consumer<String> notices)
            throws ClusterException, InterruptedException {
        return open(token, port, timeout, new ProxySettings(System.getenv()), notices);
    }

    static WorkerEndpoint open(
            Token token, Integer port, Duration timeout, ProxySettings proxies, Consumer<String> notices)
            throws ClusterException, InterruptedException {
        WorkerEndpoint endpoint = new WorkerEndpoint(new Access(TlsIdentity.create(), token, proxies), notices);
        Listener listener = port == null ? null : endpoint.listener(port);
        endpoint.follow(token.address(), listener == null ? 0 : listener.port());
        if (listener != null) {
            listener.start(endpoint.lifetime());
        }
        endpoint.awaitAdmission(Optional.of(timeout));
        return endpoint;
    }

    /** As {@link #open}, for an endpoint that follows a server. A failure closes the endpoint. */
    public void awaitAdmission(Optional<Duration> timeout) throws ClusterException, InterruptedException {
        try {
            CompletableFuture.anyOf(welcome, refusal)
                    .get(timeout.map(Duration::toNanos).orElse(Long.MAX_VALUE), TimeUnit.NANOSECONDS);
            if (!isAdmitted()) {
                throw ClusterException.badInput(refusal.join());
            }
        } catch (TimeoutException | ExecutionException e) {
            throw ClusterException.notFinished(
                    silence(" within " + timeout.orElseThrow().toSeconds() + " s"));
        } finally {
            if (!isAdmitted()) {
                close();
            }
        }
    }

    public boolean isAdmitted() {
        return welcome.isDone();
    }

    public void whenAdmitted(Runnable action) {
        welcome.thenRun(action);
    }

    private String silence(String duration) {
        return Silence.sentence(token(), duration, obstacle, proxies);
    }

    /** @param check gives a sentence if this endpoint must not take part in a run with these terms. A restarted server may have other terms */
    public void checkTermsWith(Function<String, Optional<String>> check) {
        objection = check;
    }

    /** Completes with a sentence if the owner has removed this machine, or if this machine has objected to the terms. */
    public CompletableFuture<String> exclusion() {
        return exclusion.copy();
    }

    /**
     * From now on the server is at this address.
     *
     * @param port on which this endpoint listens; 0 for none
     */
    public synchronized void follow(String address, int port) {
        leaveServer();
        if (!lifetime().hasEnded()) {
            Lifetime own = new Lifetime("the dialler", lifetime().loop());
            dialling = own;
            own.execute(() -> stayConnected(dialer(serverName()), address, port, own));
        }
    }

    private synchronized void stopDialling() {
        dialling.end(MOVED);
    }

    /** Hears nothing more of the present server. That server gets no goodbye, so it cannot remove this machine before it learns of its successor. */
    public synchronized void leaveServer() {
        stopDialling();
        Optional.ofNullable(links().get(serverName()))
                .ifPresent(link -> link.lifetime().end(MOVED));
    }

    /** A dial may succeed after its server was left. */
    private synchronized void onAdmitted(Link link, Lifetime dialler) {
        if (dialler.hasEnded()) {
            link.lifetime().end(MOVED);
        } else {
            start(link);
        }
    }

    private void stayConnected(Dialer dialer, String address, int port, Lifetime own) {
        LinkDialer.Request request = new LinkDialer.Request(dialer, () -> address, isAdmitted() ? name() : "", port);
        LinkDialer.open(request, budget(), this::onPacket, (link, answer) -> {
                    objection.apply(answer.terms()).ifPresentOrElse(why -> decline(link, why), () -> {
                        onAdmitted(link, own);
                        welcome.complete(answer);
                    });
                })
                .thenCompose(link -> link.lifetime().ended())
                .whenComplete((reason, failure) -> own.execute(() -> {
                    OptionalLong pause =
                            failure == null ? onServerLost(reason) : onObstacle(Failures.cause(failure), address);
                    pause.ifPresent(millis -> own.after(millis, () -> stayConnected(dialer, address, port, own)));
                }));
    }

    private void decline(Link link, String why) {
        stopDialling();
        link.close(why);
        exclusion.complete(why);
    }

    private OptionalLong onServerLost(String reason) {
        obstacle = null;
        LOG.debug("the link to the first machine has ended: {}", reason);
        return OptionalLong.of(RETRY_MILLIS);
    }

    /** Returns the pause before the next attempt; empty for no further attempt. */
    private OptionalLong onObstacle(Throwable failure, String address) {
        if (failure instanceof Connection.Removed) {
            exclusion.complete(failure.getMessage());
            return OptionalLong.empty();
        }
        if (failure instanceof Connection.Refused) {
            refuse("the machine at " + address + " " + failure.getMessage());
            return OptionalLong.empty();
        }
        if (failure instanceof Proxy.Denied && !isAdmitted()) {
            refuse(failure.getMessage());
            return OptionalLong.empty();
        }
        if (failure instanceof Proxy.Denied) {
            notices.accept(failure.getMessage() + "; retrying");
            return OptionalLong.of(DENIED_RETRY_MILLIS);
        }
        Failures.log("the connection to " + address + " has failed", failure);
        // During a run the member reports a lost server, but it knows of no proxy.
        boolean isNews = failure instanceof Proxy.Unusable
                ? !(obstacle instanceof Proxy.Unusable)
                : !isAdmitted() && (obstacle == null || obstacle instanceof Proxy.Unusable);
        obstacle = failure;
        if (isNews && !hasElection()) { // An elected leader opens its endpoint a moment later.
            notices.accept(silence(" yet") + "; retrying");
        }
        return OptionalLong.of(RETRY_MILLIS);
    }

    /** What follows a refusal may wait for a disk. */
    private void refuse(String sentence) {
        refusal.completeAsync(() -> sentence, EventLoops.BLOCKING);
    }

    private void start(Link link) {
        add(link);
        link.meter().assume(measured.uplink());
        if (link.peer().equals(serverName())) {
            reporter().repeatAll();
        }
    }

    /** Keeps a link to another worker endpoint, for as long as the directory says that this endpoint dials it. */
    private void stayConnected(Dialer dialer) {
        String peer = dialer.peer();
        synchronized (dialled) {
            if (!directory.dials(name(), peer)) {
                dialled.remove(peer);
                return;
            }
        }
        LinkDialer.Request request =
                new LinkDialer.Request(dialer, () -> directory.endpoints().getOrDefault(peer, ""), name(), 0);
        LinkDialer.open(request, budget(), this::onPacket, (link, answer) -> start(link))
                .thenCompose(link -> link.lifetime().ended())
                .whenComplete(
                        (reason, failure) -> lifetime().after(pauseAfter(failure, peer), () -> stayConnected(dialer)));
    }

    /** @param failure null after a link that has ended */
    private static long pauseAfter(Throwable failure, String peer) {
        if (failure == null) {
            return RETRY_MILLIS;
        }
        Failures.log("the connection to " + peer + " has failed, so its frames pass the first machine", failure);
        return Failures.cause(failure) instanceof Proxy.Denied ? DENIED_RETRY_MILLIS : PEER_RETRY_MILLIS;
    }

    @Override
    CompletableFuture<?> admission(Hello.Link hello) {
        return hello.purpose() == Hello.Purpose.CONTROL
                ? welcome.thenCompose(named -> gate.admission(hello.name()))
                : welcome;
    }

    @Override
    public String name() {
        return welcome.join().name();
    }

    /** What the server endpoint has said of its run. */
    public String terms() {
        return welcome.join().terms();
    }

    /** Completes with a sentence if another run has taken the first machine's place. */
    public CompletableFuture<String> refusal() {
        return refusal.copy();
    }

    /** Completes after {@link ServerEndpoint#announceEnd}. */
    public CompletableFuture<Void> endOfRun() {
        return end.copy();
    }

    @Override
    public MeasuredLinks measuredLinks() {
        return measured;
    }

    @Override
    EndpointDirectory directory() {
        return directory;
    }

    @Override
    Welcome onLinkAccepted(Link link, Connection control, Hello.Link hello) {
        link.meter().assume(measured.uplink());
        return new Welcome(link.peer(), "");
    }

    @Override
    void onOwnPacket(Packet packet) {
        if (!packet.from().equals(serverName())) {
            return;
        }
        switch (packet.kind()) {
            case DIRECTORY -> onDirectory(EndpointDirectory.of(packet.content().toBytes()));
            case NOTICE -> notices.accept(new String(packet.content().toBytes(), StandardCharsets.UTF_8));
            case MEASURE -> onMeasure(packet.content().toBytes());
            case TAKEOVER -> survivors.set(directory.endpoints().keySet());
            case REMOVED -> removed.add(new String(packet.content().toBytes(), StandardCharsets.UTF_8));
            case END -> end.completeAsync(() -> null, EventLoops.BLOCKING); // A dismissed member writes a checkpoint.
            case RATE -> measured = LinkRates.read(packet.content().toBytes());
            case FAULT ->
                decoded(Fault.class, packet).ifPresent(fault -> EventLoops.BLOCKING.execute(() -> suffer(fault)));
            case LIMIT -> decoded(Bandwidth.class, packet).ifPresent(this::limit);
            case SIGNAL, AKKA, FRAME, FILLER -> {} // The link or the routing handles these.
        }
    }

    private void onMeasure(byte[] request) {
        String leftOut = new String(request, StandardCharsets.UTF_8);
        Predicate<String> isMeant = Arrays.equals(request, ServerEndpoint.ONLY_TO_FIRST)
                ? serverName()::equals
                : peer -> !peer.equals(leftOut) && !name().equals(leftOut);
        reporter().measure(links().values().stream().filter(link -> isMeant.test(link.peer())));
    }

    @Override
    void report(RateReport report) {
        route(new Packet(Packet.Kind.RATE, name(), serverName(), report.bytes()), sent -> {});
    }

    /** Once after each takeover: the endpoints that have reached the new leader. */
    public Optional<Set<String>> takeSurvivors() {
        return Optional.ofNullable(survivors.getAndSet(null));
    }

    /** True once after each {@link ServerEndpoint#tellRemoved} for this member. */
    public boolean takeRemoval(String member) {
        return removed.remove(member);
    }

    /** Sets what happens before an injected fault cuts the network. */
    public void beforeFault(Runnable action) {
        beforeFault = action;
    }

    /** Sets what an injected crash does besides cutting the network. */
    public void onCrash(Consumer<Fault> action) {
        crash = action;
    }

    private static <T> Optional<T> decoded(Class<T> type, Packet packet) {
        try {
            return Optional.of(Records.decode(type, packet.content().toBytes()));
        } catch (DecodeException e) {
            LOG.warn("the first machine has sent an unknown fault", e);
            return Optional.empty();
        }
    }

    private void limit(Bandwidth bandwidth) {
        reporter().expectLimits();
        throttle().limit(bandwidth);
    }

    private void suffer(Fault fault) {
        if (fault.kind().cutsNetwork()) {
            beforeFault.run();
            throttle().cut(fault.backNanos() - fault.atNanos());
        }

        notices.accept("an injected fault hits this machine: " + fault.description());
        if (fault.kind() == Fault.Kind.CRASH) {
            crash.accept(fault);
            links().values().forEach(link -> link.lifetime().end("an injected crash"));
        }
    }

    private void onDirectory(EndpointDirectory next) {
        for (String peer : gate.onDirectory(next)) {
            Optional.ofNullable(links().get(peer))
                    .ifPresent(link -> link.lifetime().end("the owner has removed the machine"));
        }
        synchronized (dialled) {
            directory = next;
            for (String peer : next.endpoints().keySet()) {
                if (next.dials(name(), peer) && dialled.add(peer)) {
                    lifetime().execute(() -> stayConnected(dialer(peer)));
                }
            }
        }
    }
}
