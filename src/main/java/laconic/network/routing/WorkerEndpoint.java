package laconic.network.routing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.Records;
import laconic.network.ClusterException;
import laconic.network.auth.TlsIdentity;
import laconic.network.auth.Token;
import laconic.network.connection.Access;
import laconic.network.connection.Connection;
import laconic.network.connection.Connection.Welcome;
import laconic.network.connection.Hello;
import laconic.network.connection.Listener;
import laconic.network.link.Link;
import laconic.network.link.LinkDialer;
import laconic.network.link.Packet;
import laconic.network.socket.HostPort;
import laconic.network.socket.Proxy;
import laconic.network.socket.ProxySettings;
import laconic.network.socket.Threads;
import laconic.node.event.Fault;
import laconic.node.event.MeasuredLinks;

/** The endpoint of {@code laconic join --token}. It dials the server endpoint and the endpoints that listen, again whenever a link breaks. */
public final class WorkerEndpoint extends Endpoint {

    private static final long RETRY_MILLIS = 500;

    /** The wait before an endpoint is dialled again. Meanwhile the server endpoint relays the frames. */
    private static final long PEER_RETRY_MILLIS = 5000;

    /** The wait after a proxy's denial during a run. Frequent wrong passwords may lock an account. */
    private static final long DENIED_RETRY_MILLIS = 30_000;

    /** The proxy on the way to the server endpoint; null for none. */
    private final Proxy proxy;

    private final Consumer<String> notices;
    private final CompletableFuture<Welcome> welcome = new CompletableFuture<>();
    private final CompletableFuture<String> refusal = new CompletableFuture<>();
    private final CompletableFuture<Void> end = new CompletableFuture<>();
    private final CompletableFuture<Link> firstLink = new CompletableFuture<>();
    private final Set<String> dialled = ConcurrentHashMap.newKeySet();
    private volatile MeasuredLinks measured = MeasuredLinks.UNKNOWN;
    private volatile Consumer<Fault> crash = fault -> {};
    private volatile EndpointDirectory directory = EndpointDirectory.EMPTY;
    /** Why the last attempt to reach the server endpoint has failed; null if none has. */
    private volatile IOException obstacle;

    /** The threads that dial the present server. */
    private Threads dialling = new Threads("dial");

    private final AtomicReference<Set<String>> survivors = new AtomicReference<>();
    private final Set<String> removed = ConcurrentHashMap.newKeySet();
    private volatile Runnable beforeFault = () -> {};

    public WorkerEndpoint(Access access, Consumer<String> notices) throws ClusterException {
        super(access);
        try {
            proxy = access.proxies().proxyFor(HostPort.parse(token().addresses().get(0)));
        } catch (Proxy.Denied e) {
            throw ClusterException.badInput(e.getMessage(), e);
        }
        this.notices = notices;
        if (proxy != null) {
            notices.accept("this machine connects through " + proxy);
        }
        threads().onEnd(this::leaveServer);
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
            listener.start(endpoint.threads());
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
                    silence() + " within " + timeout.orElseThrow().toSeconds() + " s" + causes());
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

    private String silence() {
        return "no run has answered at " + token().address();
    }

    private String causes() {
        IOException last = obstacle;
        if (last instanceof Proxy.Unusable) {
            return ": " + last.getMessage();
        }
        return " (" + (last == null ? "no answer" : last.getMessage())
                + "): the token's run has ended or is not started, or "
                + (proxy == null
                        ? "a firewall blocks that port"
                        : "the proxy cannot reach that port (NO_PROXY names the hosts that need no proxy)")
                + ", or the port is mapped to another and the first machine lacks --listen";
    }

    /**
     * From now on the server is at this address.
     *
     * @param port on which this endpoint listens; 0 for none
     */
    public synchronized void follow(String address, int port) {
        leaveServer();
        if (!threads().ended().isDone()) {
            Threads own = new Threads("dial");
            dialling = own;
            own.start(() -> stayConnected(address, port, own));
        }
    }

    /** Hears nothing more of the present server. */
    public synchronized void leaveServer() {
        dialling.end("the lead has moved");
        Optional.ofNullable(links().get(serverName()))
                .ifPresent(link -> link.threads().end("the lead has moved"));
    }

    /** A dial may succeed after its server was left. */
    private synchronized Link admitted(Link link, Threads dialler) {
        if (dialler.ended().isDone()) {
            link.threads().end("the lead has moved");
            return link;
        }
        return started(link);
    }

    private void stayConnected(String address, int port, Threads own) throws InterruptedException {
        LinkDialer dialer = new LinkDialer(dialer(serverName()));
        while (!own.ended().isDone()) {
            if (!outage().endsWithin(RETRY_MILLIS)) {
                continue;
            }
            try {
                Link link = dialer.open(
                        address, welcome.isDone() ? name() : "", port, budget(), this::onPacket, welcome::complete);
                String reason = admitted(link, own).threads().ended().join();
                obstacle = null;
                LOG.debug("the link to the first machine has ended: {}", reason);
            } catch (Connection.Refused e) {
                refusal.complete("the machine at " + address + " " + e.getMessage());
                return;
            } catch (Proxy.Denied e) {
                if (!welcome.isDone()) {
                    refusal.complete(e.getMessage());
                    return;
                }
                notices.accept(e.getMessage() + "; retrying");
                Thread.sleep(DENIED_RETRY_MILLIS);
            } catch (IOException e) {
                // During a run the member reports a lost server, but it knows of no proxy.
                boolean isNews = e instanceof Proxy.Unusable
                        ? !(obstacle instanceof Proxy.Unusable)
                        : !welcome.isDone() && (obstacle == null || obstacle instanceof Proxy.Unusable);
                obstacle = e;
                if (isNews && !hasElection()) { // An elected leader opens its endpoint a moment later.
                    notices.accept(silence() + " yet" + causes() + "; retrying");
                }
            } catch (RuntimeException | OutOfMemoryError e) {
                Threads.warn("the connection to " + address + " has failed", e);
            }
            Thread.sleep(RETRY_MILLIS);
        }
    }

    private Link started(Link link) {
        add(link);
        link.filler().assume(measured.uplink());
        link.start(outage());
        firstLink.complete(link);
        return link;
    }

    private void dialAgain(String peer) throws InterruptedException {
        Thread.sleep(RETRY_MILLIS);
        stayConnected(peer);
    }

    /** Returns once the link is open, so that no thread waits for its end. */
    private void stayConnected(String peer) throws InterruptedException {
        LinkDialer dialer = new LinkDialer(dialer(peer));
        while (true) {
            EndpointDirectory now = directory;
            long pause = RETRY_MILLIS;
            synchronized (dialled) {
                if (!directory.dials(name(), peer)) {
                    dialled.remove(peer);
                    return;
                }
            }
            try {
                if (now.listens(peer) && !outage().isOn()) {
                    Link link =
                            dialer.open(now.endpoints().get(peer), name(), 0, budget(), this::onPacket, answer -> {});
                    started(link).threads().ended().thenRun(() -> threads().start(() -> dialAgain(peer)));
                    return;
                }
            } catch (IOException e) {
                LOG.debug("frames to {} pass the first machine", peer, e);
                pause = e instanceof Proxy.Denied ? DENIED_RETRY_MILLIS : PEER_RETRY_MILLIS;
            } catch (RuntimeException | OutOfMemoryError e) {
                Threads.warn("the connection to " + peer + " has failed", e);
                pause = PEER_RETRY_MILLIS;
            }
            Thread.sleep(pause);
        }
    }

    @Override
    public String name() {
        return welcome.join().name();
    }

    /** What the server endpoint has said of its run. */
    public String terms() {
        return welcome.join().terms();
    }

    /** Tells the server endpoint why this one cannot join. That endpoint confirms by ending the link. */
    public void reportRefusal(String why) {
        Packet notice = new Packet(Packet.Kind.NOTICE, name(), serverName(), why.getBytes(StandardCharsets.UTF_8));
        firstLink.thenAccept(link -> link.send(notice, sent -> {}));
        CompletableFuture<String> ended =
                firstLink.thenCompose(link -> link.threads().ended());
        ended.completeOnTimeout("", PEER_RETRY_MILLIS, TimeUnit.MILLISECONDS).join();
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
        link.filler().assume(measured.uplink());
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
            case END -> end.complete(null);
            case RATE -> {
                measured = LinkRates.read(packet.content().toBytes());
                links().values().forEach(link -> link.filler().assume(measured.uplink()));
            }
            case FAULT -> onFault(packet.content().toBytes());
            default -> {}
        }
    }

    private void onMeasure(byte[] request) {
        String leftOut = new String(request, StandardCharsets.UTF_8);
        Predicate<String> isMeant = Arrays.equals(request, ServerEndpoint.ONLY_TO_FIRST)
                ? serverName()::equals
                : peer -> !peer.equals(leftOut);
        measure(
                links().values().stream().filter(link -> isMeant.test(link.peer())),
                report -> route(new Packet(Packet.Kind.RATE, name(), serverName(), report), sent -> {}));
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

    private void onFault(byte[] bytes) {
        Fault fault;
        try {
            fault = Records.decode(Fault.class, bytes);
        } catch (DecodeException e) {
            LOG.warn("the first machine has sent an unknown fault", e);
            return;
        }
        if (!fault.kind().isInNode()) {
            beforeFault.run();
            outage().begin(fault.backNanos() - fault.atNanos());
        }
        notices.accept("an injected fault hits this machine: " + fault.description());
        if (fault.kind() == Fault.Kind.CRASH) {
            crash.accept(fault);
            links().values().forEach(link -> link.threads().end("an injected crash"));
        }
    }

    private void onDirectory(EndpointDirectory next) {
        synchronized (dialled) {
            directory = next;
            for (String peer : next.endpoints().keySet()) {
                if (next.dials(name(), peer) && dialled.add(peer)) {
                    threads().start(() -> stayConnected(peer));
                }
            }
        }
    }
}
