package laconic.command.join;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.stream.Stream;
import laconic.actor.web.MemberPages;
import laconic.actor.web.WebServer;
import laconic.command.option.MetricsOption;
import laconic.command.option.Subcommand;
import laconic.experiment.BadInputException;
import laconic.job.KeeperStatus;
import laconic.job.keeper.KeeperClient;
import laconic.job.keeper.KeeperFolder;
import laconic.network.ClusterException;
import laconic.network.auth.SharedInvitation;
import laconic.network.call.KeeperCall;
import laconic.network.socket.HostPort;
import laconic.process.ExitCodes;
import laconic.report.metrics.KeeperMetrics;
import laconic.report.terminal.ProgressLine;
import laconic.store.MachineFolder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code laconic keeper}: serves a {@link KeeperFolder} until a signal comes. */
@Command(
        name = "keeper",
        description = "Keeps a run's checkpoint and result for machines without a lasting disk, as in the Helm chart.")
public final class KeeperCommand extends Subcommand {
    @Parameters(paramLabel = "DIR", description = "The folder for the checkpoint and the result.")
    private Path folder;

    @Mixin
    private InvitationOptions options;

    @Mixin
    private MetricsOption metrics;

    @Override
    public Integer call() throws ClusterException, IOException, InterruptedException {
        Optional<HostPort> address = KeeperClient.addressOfEnvironment();
        if (!options.isGiven() || address.isEmpty()) {
            throw new BadInputException(
                    "a keeper needs the run's --invitation FILE or --leaders HOST:PORT,..., and its own HOST:PORT in "
                            + KeeperClient.VARIABLE);
        }
        SharedInvitation invitation = options.read();
        HostPort pagesAt = metrics.freeAddress();
        Consumer<String> notices = ProgressLine.notices(false, err());
        try (MachineFolder locked = MachineFolder.lock(folder.toAbsolutePath())
                .orElseThrow(() -> new BadInputException(folder + " is in use by another keeper"))) {
            KeeperFolder keeper =
                    new KeeperFolder(locked.path(), invitation.token().serverName(), notices);
            KeeperCall.Port port = KeeperCall.listen(invitation, address.get().port(), keeper);
            WebServer pages = pagesAt == null ? null : serve(keeper, pagesAt);
            try (port;
                    pages) {
                notices.accept("the keeper listens on port " + port.number() + "; the run is "
                        + keeper.status().state().word());
                new CountDownLatch(1).await();
            }
        }
        return ExitCodes.DONE;
    }

    private static WebServer serve(KeeperFolder keeper, HostPort at) throws IOException, ClusterException {
        KeeperMetrics meters = new KeeperMetrics(
                Stream.of(KeeperStatus.State.values())
                        .map(KeeperStatus.State::word)
                        .toList(),
                () -> keeper.status().state().word(),
                keeper::backupAge);
        var status = new MemberPages.Content(
                "text/plain; charset=utf-8", () -> keeper.status().text());
        return new WebServer(
                new InetSocketAddress(at.host(), at.port()),
                null,
                new MemberPages(meters::scrape, () -> true, Map.of("/status", status)));
    }
}
