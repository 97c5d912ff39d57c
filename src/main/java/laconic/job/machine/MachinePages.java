package laconic.job.machine;

import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import laconic.actor.member.ClusterMember;
import laconic.actor.member.MemberConfig;
import laconic.actor.web.MemberPages;
import laconic.actor.web.WebServer;
import laconic.actor.wire.ActorSystems;
import laconic.job.election.Role;
import laconic.job.election.Standing;
import laconic.job.setup.JoinMembers;
import laconic.network.ClusterException;
import laconic.network.socket.HostPort;
import laconic.report.metrics.LeadMetrics;

/** Serves the metrics and health of a machine in a run with an election. They are its server's while it leads, and else its workers'. */
record MachinePages(LeadMetrics lead, BooleanSupplier isReady, Supplier<Optional<ClusterMember>> member)
        implements WebServer.Pages {

    /** @param typed as {@code --metrics} gives it; null if the environment decides */
    static Optional<WebServer> serve(
            HostPort typed,
            Supplier<Standing> standing,
            BooleanSupplier isReady,
            Supplier<Optional<ClusterMember>> member)
            throws ClusterException {
        MemberConfig.Metrics configured = JoinMembers.ofEnvironment().metrics();
        HostPort at = typed != null ? typed : new HostPort(configured.host(), configured.port());
        if (at.port() <= 0) {
            return Optional.empty();
        }
        LeadMetrics lead = new LeadMetrics(
                () -> standing.get().role() == Role.LEADER,
                () -> standing.get().term(),
                () -> standing.get().survivesLeader()
                        ? standing.get().standbys().size()
                        : 0);
        try {
            return Optional.of(new WebServer(
                    new InetSocketAddress(at.host(), at.port()), null, new MachinePages(lead, isReady, member)));
        } catch (IOException e) {
            throw ActorSystems.cannotListen("metrics", at.host(), at.port(), e);
        }
    }

    @Override
    public WebServer.Answer answer(HttpExchange request) {

        MemberPages own =
                member.get().map(ClusterMember::pages).orElseGet(() -> new MemberPages(() -> "", isReady, Map.of()));
        return new MemberPages(() -> own.metrics().get() + lead.scrape(), isReady, own.contents()).answer(request);
    }
}
