package laconic.network.routing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import laconic.compress.coding.Records;
import laconic.network.ClusterException;
import laconic.network.auth.Invitation;
import laconic.network.auth.Pass;
import laconic.network.auth.Token;
import laconic.network.connection.Access;
import laconic.network.connection.Connection;
import laconic.network.connection.Connection.Welcome;
import laconic.network.connection.Hello;
import laconic.network.connection.Listener;
import laconic.network.link.Link;
import laconic.network.link.Packet;
import laconic.network.socket.Bandwidth;
import laconic.network.socket.Failures;
import laconic.network.socket.HostPort;
import laconic.network.socket.Proxy;
import laconic.network.socket.ProxySettings;
import laconic.node.event.Fault;
import laconic.node.event.MeasuredLinks;

/** The endpoint of {@code laconic join --invite}, or of an elected leader. It has the server, admits the other endpoints, and relays between them. */
public final class ServerEndpoint extends Endpoint {

    /** How long the reports on links between other endpoints may take. While an endpoint has no rate, the wait goes on to the second limit. */
    private static final long REPORTS_MILLIS = 700;

    private static final long REPORTS_MILLIS_MAX = 8400;
    private static final long POLL_MILLIS = 50;
    private static final long PUBLICATION_MILLIS = 100;

    /** The least time between two publications of rates. */
    private static final long PUBLICATION_PAUSE_MILLIS = 1000;

    /** How long the other endpoints get to leave the cluster, for which they need the relay. */
    private static final long LINGER_SECONDS = 5;

    /** The content of a {@code MEASURE} packet that means one link. Any other content names an endpoint whose links get no filler. */
    static final byte[] ONLY_TO_FIRST = {1};

    private final String terms;
    private final int port;
    /** Tells an elected leader's own worker endpoint by its name. Its links are this endpoint's, so they are not measured twice. */
    private final Predicate<String> isBeside;

    private final String client = "client-" + HexFormat.of().formatHex(Token.newSecret());
    /** For each endpoint, its host:port, or empty if it cannot be dialled. Completes when the probe has ended. */
    private final Map<String, CompletableFuture<String>> addresses = new TreeMap<>();

    /** For each endpoint with a port, the host:port that is being probed, or has answered. */
    private final Map<String, String> ports = new ConcurrentHashMap<>();

    /** For each endpoint with a token for one name, that name. */
    private final Map<String, String> tokens = new TreeMap<>();

    private final Set<String> experiments = new HashSet<>();
    private volatile EndpointDirectory directory = EndpointDirectory.EMPTY;
    private volatile boolean onlyRelays;
    private boolean hasEnded;

    /** As {@link #limit} has them; empty if the run has no such fault. */
    private volatile Map<String, Bandwidth> limits = Map.of();
    /** Null until the links are measured. */
    private CompletableFuture<Void> measurement;

    private final LinkRates rates = new LinkRates();

    /** What each link's other end knows. */
    private final Map<Link, MeasuredLinks> published = new HashMap<>();

    private volatile long publishedNanos = System.nanoTime();

    /** With open ports each pair of endpoints reports. So the reports of a moment share one publication. */
    private final AtomicBoolean isPublicationDue = new AtomicBoolean();

    /**
     * Opens the port.
     *
     * @param port 0 for any
     * @param terms what every endpoint learns of the run when it connects
     */
    public ServerEndpoint(Invitation invitation, int port, String terms) throws ClusterException {
        super(new Access(invitation.identity(), invitation.token(""), new ProxySettings(System.getenv())));
        isBeside = endpoint -> false;
        this.terms = terms;
        Listener listener = listener(port);
        this.port = listener.port();
        listener.start(lifetime());
    }

    /** For an elected leader, whose machine has the port. */
    public ServerEndpoint(Access access, int port, String terms, Predicate<String> isBeside) {
        super(access);
        this.terms = terms;
        this.port = port;
        this.isBeside = isBeside;
    }

    /** The endpoints that are connected. */
    public Set<String> endpoints() {
        return Set.copyOf(links().keySet());
    }

    /** The endpoint of this machine's workers, if that is connected. */
    public Optional<String> ofOwnWorkers() {
        return hasElection() ? endpoints().stream().filter(isBeside).findFirst() : Optional.of(name());
    }

    /** Has the connected endpoints give up all others, without waiting for missing heartbeats. */
    public synchronized void announceTakeover() {
        publish();
        sendAll(Packet.Kind.TAKEOVER, new byte[0]);
    }

    /** For the endpoints whose members have missed their dismissal. Those that connect later hear it, too. */
    public synchronized void announceEnd() {
        hasEnded = true;
        publish();
    }

    /** The connected endpoints keep the rates of an earlier server. Filler would delay their rounds, which show the rates, too. */
    public synchronized void measureOnlyNewcomers() {
        measurement = reporter().measure(Stream.empty());
    }

    private List<Link> linksToOthers() {
        return links().values().stream()
                .filter(link -> !isBeside.test(link.peer()))
                .toList();
    }

    private String measuredAs(String endpoint) {
        return isBeside.test(endpoint) ? name() : endpoint;
    }

    /** This endpoint will serve no slice. So the others do, also without an open port. Call it before the links are measured. */
    public void onlyRelay() {
        onlyRelays = true;
    }

    public int port() {
        return port;
    }

    @Override
    public String name() {
        return serverName();
    }

    /** The host name of this process's client. No other endpoint learns the name, so the server recognizes its client by it. */
    public String client() {
        return client;
    }

    @Override
    EndpointDirectory directory() {
        return directory;
    }

    /** Where a member's endpoint can be dialled; empty if it has no open port. This endpoint has the word "first". */
    public String addressOf(String member) {
        String endpoint = member.substring(0, member.lastIndexOf(':'));
        return endpoint.equals(name()) ? "first" : ports.getOrDefault(endpoint, "");
    }

    /** Allows the members to run an experiment. The endpoints learn it before any later message of Akka. */
    public synchronized void announce(String experiment) {
        if (experiments.add(hash(experiment))) {
            publish();
        }
    }

    /** Makes a fault hit another endpoint now. Returns false if that endpoint is not connected. */
    public boolean inject(String endpoint, Fault fault) {
        Link link = links().get(endpoint);
        if (link != null) {
            send(link, Packet.Kind.FAULT, Records.encode(Fault.class, fault));
        }
        return link != null;
    }

    /**
     * Limits the machines' bandwidth from now on. A machine that has no workers yet gets the widest limit of the workers that lack a machine.
     * So its link is measured as it will be.
     *
     * @param byEndpoint has the workers without a machine under any name of no connected endpoint
     */
    public synchronized void limit(Map<String, Bandwidth> byEndpoint) {
        limits = Map.copyOf(byEndpoint);
        reporter().expectLimits();
        links().values().forEach(this::sendLimit);
        if (!hasElection()) { // An elected leader's machine follows the packet to its worker endpoint.
            throttle().limit(limits.getOrDefault(name(), Bandwidth.UNLIMITED));
        }
    }

    private void sendLimit(Link link) {
        send(link, Packet.Kind.LIMIT, Records.encode(Bandwidth.class, limitOf(link.peer())));
    }

    private Bandwidth limitOf(String endpoint) {
        if (endpoint.equals(name())) {
            return ofOwnWorkers().map(limits::get).orElse(Bandwidth.UNLIMITED);
        }
        Bandwidth vacant = limits.entrySet().stream()
                .filter(each -> !each.getKey().equals(name()) && !links().containsKey(each.getKey()))
                .map(Map.Entry::getValue)
                .reduce(Bandwidth::max)
                .orElse(Bandwidth.UNLIMITED);
        return limits.getOrDefault(endpoint, vacant);
    }

    /**
     * Tells an endpoint that the cluster has removed its member. Returns false if that endpoint is not connected.
     *
     * @param member a name that no other incarnation of the member has
     */
    public boolean tellRemoved(String endpoint, String member) {
        Link link = links().get(endpoint);
        if (link != null) {
            send(link, Packet.Kind.REMOVED, member.getBytes(StandardCharsets.UTF_8));
        }
        return link != null;
    }

    /** Ends the links of the revoked tokens, without waiting for their silence. The other endpoints do the same. */
    public synchronized void onRemoval() {
        List<String> removed = removals().names();
        links().values().stream()
                .filter(link -> removed.contains(tokens.getOrDefault(link.peer(), "")))
                .toList()
                .forEach(link -> link.lifetime().end("the owner has removed the machine"));
        publish();
    }

    private synchronized void publish() {
        addresses.keySet().retainAll(links().keySet());
        Map<String, String> endpoints = new TreeMap<>();
        addresses.forEach((endpoint, address) -> endpoints.put(endpoint, address.getNow("")));
        tokens.keySet().retainAll(links().keySet());
        directory = new EndpointDirectory(
                endpoints,
                Set.copyOf(experiments),
                Map.copyOf(tokens),
                Set.copyOf(removals().names()));
        sendAll(Packet.Kind.DIRECTORY, directory.bytes());
        publishRates();
        if (hasEnded) {
            sendAll(Packet.Kind.END, new byte[0]);
        }
    }

    private void sendAll(Packet.Kind kind, byte[] bytes) {
        links().values().forEach(link -> send(link, kind, bytes));
    }

    private void send(Link link, Packet.Kind kind, byte[] bytes) {
        link.send(new Packet(kind, name(), link.peer(), bytes), sent -> {});
    }

    @Override
    CompletableFuture<?> admission(Hello.Link hello) {
        return hello.pass().kind() == Pass.Kind.PEER
                ? CompletableFuture.failedFuture(new IOException("the server endpoint needs a token"))
                : CompletableFuture.completedFuture(null);
    }

    @Override
    synchronized Welcome onLinkAccepted(Link link, Connection control, Hello.Link hello) {
        hello.pass().provenName().ifPresent(name -> tokens.put(link.peer(), name));
        rates.forget(link.peer());
        locate(link, control, hello);
        if (!limits.isEmpty()) {
            sendLimit(link);
        }
        measureNewcomer(link);
        link.lifetime()
                .ended()
                .thenAccept(reason -> lifetime().execute(() -> {
                    LOG.debug("the link to {} has ended: {}", link.peer(), reason);
                    links().remove(link.peer(), link);
                    if (!links().containsKey(link.peer())) {
                        rates.forget(link.peer());
                    }
                    publish();
                }));
        return new Welcome(link.peer(), terms);
    }

    /** An endpoint that has moved is probed at its new address. */
    @Override
    synchronized void onLinkResumed(Link link, Connection control, Hello.Link hello) {
        String known = ports.get(link.peer());
        if (known != null
                && listedAddress(hello).isEmpty()
                && !HostPort.parse(known).host().equals(control.host())) {
            locate(link, control, hello);
        }
    }

    /** Finds out where the others can dial an endpoint, and tells them. */
    private void locate(Link link, Connection control, Hello.Link hello) {
        Optional<String> listed = listedAddress(hello);
        CompletableFuture<String> address = CompletableFuture.completedFuture(listed.orElse(""));
        listed.ifPresent(each -> ports.put(link.peer(), each));
        if (listed.isEmpty() && hello.port() != 0) {
            address = probe(link, new HostPort(control.host(), hello.port()).toString());
            address.thenRun(() -> lifetime().execute(this::publish));
        }
        addresses.put(link.peer(), address);
        publish();
    }

    private CompletableFuture<String> probe(Link link, String address) {
        ports.put(link.peer(), address);
        return dialer(link.peer())
                .probe(address, name())
                .thenApply(answer -> address)
                .exceptionally(failure -> {
                    ports.remove(link.peer());
                    String text = "the first machine cannot connect to this one at " + address
                            + (Failures.cause(failure) instanceof Proxy.Failed
                                    ? " through its proxy (see NO_PROXY there)"
                                    : "")
                            + ", so --listen has no effect";
                    send(link, Packet.Kind.NOTICE, text.getBytes(StandardCharsets.UTF_8));
                    return "";
                });
    }

    @Override
    void onOwnPacket(Packet packet) {
        if (packet.kind() == Packet.Kind.RATE) {
            try {
                onReport(packet.from(), RateReport.read(packet.content().toBytes()));
            } catch (IOException e) {
                Failures.log("a report of " + packet.from() + " on its links is damaged", e);
            }
        }
    }

    @Override
    void report(RateReport report) {
        onReport(name(), report);
    }

    private void onReport(String endpoint, RateReport report) {
        report.byReceiver().forEach((receiver, rate) -> {
            if (!measuredAs(endpoint).equals(measuredAs(receiver))) {
                rates.onReport(measuredAs(endpoint), measuredAs(receiver), rate);
            }
        });
        if (!isPublicationDue.getAndSet(true)) {
            long pause = PUBLICATION_PAUSE_MILLIS - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - publishedNanos);
            lifetime().after(Math.max(PUBLICATION_MILLIS, pause), () -> {
                isPublicationDue.set(false);
                publishedNanos = System.nanoTime();
                publishRates();
            });
        }
    }

    /** A new leader does not replace what an endpoint knows by unknown rates. */
    private synchronized void publishRates() {
        boolean tellsAll = !hasElection() || measuredLinks().slowest() > 0;
        published.keySet().removeIf(link -> link.lifetime().hasEnded());
        for (Link link : links().values()) {
            MeasuredLinks known = measuredLinks(measuredAs(link.peer()));
            if ((tellsAll || rates.rate(link.peer()) > 0) && LinkRates.isNews(known, published.get(link))) {
                published.put(link, known);
                send(link, Packet.Kind.RATE, LinkRates.bytes(known));
            }
        }
    }

    /**
     * Fills the links to the endpoints that have joined, once and at the same time. The result completes when their first rates are here. From
     * now on all endpoints report their rates, and each new link is filled when it is opened.
     */
    public synchronized CompletableFuture<Void> measureLinks() {
        if (measurement == null) {
            byte[] leftOut =
                    endpoints().stream().filter(isBeside).findFirst().orElse("").getBytes(StandardCharsets.UTF_8);
            sendAll(Packet.Kind.MEASURE, leftOut);
            measurement = linksToOthers().isEmpty()
                    ? CompletableFuture.completedFuture(null)
                    : reporter()
                            .measure(linksToOthers().stream())
                            .thenCompose(measured -> awaitReports(0))
                            .thenRun(this::publishRates);
        }
        return measurement;
    }

    /** On a slow link a report waits behind the filler. */
    private CompletableFuture<Void> awaitReports(long waitedMillis) {
        boolean allLinksEndHere = ports.isEmpty();
        boolean mayBeComplete = allLinksEndHere || waitedMillis >= REPORTS_MILLIS;
        if (waitedMillis >= REPORTS_MILLIS_MAX
                || mayBeComplete && measuredLinks().slowest() > 0) {
            return CompletableFuture.completedFuture(null);
        }
        Executor later = task -> lifetime().loop().schedule(task, POLL_MILLIS, TimeUnit.MILLISECONDS);
        return CompletableFuture.supplyAsync(() -> waitedMillis + POLL_MILLIS, later)
                .thenCompose(this::awaitReports);
    }

    /** Fills only the endpoint's link to this endpoint, because the other endpoints do not take part. */
    private synchronized void measureNewcomer(Link link) {
        if (measurement != null && isBeside.test(link.peer())) {
            send(link, Packet.Kind.MEASURE, link.peer().getBytes(StandardCharsets.UTF_8));
        } else if (measurement != null) {
            send(link, Packet.Kind.MEASURE, ONLY_TO_FIRST);
            reporter().measure(Stream.of(link));
        }
    }

    @Override
    public MeasuredLinks measuredLinks() {
        return measuredLinks(name());
    }

    private MeasuredLinks measuredLinks(String endpoint) {
        double roundTrip =
                linksToOthers().stream().mapToDouble(Link::roundTrip).max().orElse(Double.POSITIVE_INFINITY);
        Set<String> joined = linksToOthers().stream().map(Link::peer).collect(Collectors.toSet());
        MeasuredLinks links =
                onlyRelays ? rates.relayed(endpoint, joined, roundTrip) : rates.of(endpoint, name(), joined, roundTrip);
        return links.with(rates.capacity(endpoint));
    }

    /**
     * The bits a second of these members' links. A member that cannot be dialled has 0. If only this endpoint can be dialled, the call does
     * not wait for a measurement, and may give 0 for all. If this endpoint only relays, every member has its rate.
     *
     * @param members as host:port
     */
    public List<Double> linkRates(List<String> members) {
        Map<String, CompletableFuture<String>> known;
        synchronized (this) {
            known = new TreeMap<>(addresses);
        }
        if (onlyRelays
                || known.values().stream().anyMatch(address -> !address.join().isEmpty())) {
            measureLinks().join();
        }
        return members.stream()
                .map(member -> measuredAs(member.substring(0, member.lastIndexOf(':'))))
                .map(endpoint -> onlyRelays
                                || endpoint.equals(name())
                                || known.containsKey(endpoint)
                                        && !known.get(endpoint).join().isEmpty()
                        ? rates.hopedRate(endpoint)
                        : 0)
                .toList();
    }

    /** Ends all links at once, because another machine leads. */
    public void cutOff() {
        String reason = "another machine leads";
        lifetime().end(reason);
        links().values().forEach(link -> link.lifetime().end(reason));
    }

    @Override
    public void close() {
        links().values().forEach(Link::stopResuming);
        CompletableFuture.allOf(linksToOthers().stream()
                        .map(link -> link.lifetime().ended())
                        .toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, LINGER_SECONDS, TimeUnit.SECONDS)
                .join();
        super.close();
    }
}
