package laconic.job.machine;

import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import laconic.actor.member.ClusterMember;
import laconic.actor.member.MemberConfig;
import laconic.actor.web.LivePage;
import laconic.actor.web.MemberPages;
import laconic.actor.web.WebServer;
import laconic.actor.wire.ActorSystems;
import laconic.job.election.Role;
import laconic.job.election.Standing;
import laconic.job.setup.JoinMembers;
import laconic.job.status.Contact;
import laconic.network.ClusterException;
import laconic.network.socket.HostPort;
import laconic.process.PageKey;
import laconic.report.Version;
import laconic.report.metrics.LeadMetrics;
import laconic.store.ThisHost;

/** Serves the live page, the metrics and the health of a machine in a run with an election. They are its server's while it leads, and else its workers'. */
record MachinePages(
        LeadMetrics lead,
        BooleanSupplier isReady,
        Supplier<Optional<ClusterMember>> member,
        Map<String, MemberPages.Content> beforeMember)
        implements WebServer.Pages {

    /** @param typed as {@code --metrics} gives it; null if the environment decides */
    static Optional<WebServer> serve(
            HostPort typed,
            Supplier<Standing> standing,
            BooleanSupplier isReady,
            Supplier<Optional<ClusterMember>> member,
            Optional<Supplier<String>> job,
            Consumer<String> notices)
            throws ClusterException {
        MemberConfig.Metrics configured = JoinMembers.ofEnvironment().metrics();
        HostPort at = typed != null ? typed : new HostPort(configured.host(), configured.port());
        if (at.port() < 0) {
            return Optional.empty();
        }
        LeadMetrics lead = new LeadMetrics(
                () -> standing.get().role() == Role.LEADER,
                () -> standing.get().term(),
                () -> standing.get().survivesLeader()
                        ? standing.get().standbys().size()
                        : 0);
        try {
            MachinePages pages =
                    new MachinePages(lead, isReady, member, new LivePage("machine", Version.text()).contents(job));
            WebServer server = new WebServer(new InetSocketAddress(at.host(), at.port()), null, pages);
            String host = at.isWildcard() ? ThisHost.name() : at.host();
            String address = "http://" + new HostPort(host, server.port())
                    + PageKey.ofProcess().path();
            notices.accept("this machine's page is at " + address);
            Contact.publishPage(address);
            return Optional.of(server);
        } catch (IOException e) {
            throw ActorSystems.cannotListen("metrics", at.host(), at.port(), e);
        }
    }

    @Override
    public WebServer.Answer answer(HttpExchange request) {
        MemberPages own = member.get()
                .map(ClusterMember::pages)
                .orElseGet(() -> new MemberPages(() -> "", isReady, beforeMember));
        return new MemberPages(() -> own.metrics().get() + lead.scrape(), isReady, own.contents(), PageKey.ofProcess())
                .answer(request);
    }
}
