package laconic.command;

import java.nio.file.Path;
import laconic.actor.member.ClusterMember;
import laconic.actor.member.MemberConfig;
import laconic.command.option.Subcommand;
import laconic.job.setup.ClusterProgram;
import laconic.network.ClusterException;
import laconic.report.Version;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code laconic node}: runs one cluster member, with its metrics and health checks, until it is stopped. */
@Command(
        name = "node",
        description = "Runs one member of a cluster, with its metrics and health checks, until it is stopped.")
final class NodeCommand extends Subcommand {

    @Option(
            names = "--config",
            required = true,
            paramLabel = "FILE",
            description = "Settings of the member, as in cluster-config/.")
    private Path file;

    @Override
    public Integer call() throws ClusterException, InterruptedException {
        MemberConfig config = MemberConfig.read(file);
        ClusterProgram programs = new ClusterProgram(
                config.role() != MemberConfig.Role.SERVER, config.recovery().states() != null, config.scripts());
        ClusterMember member = ClusterMember.start(config, Version.text(), programs);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> leave(member), "laconic-leave"));
        return member.await();
    }

    /** Leaves the cluster in order after a signal. The signal's own exit code would hide that the member left in order. */
    private static void leave(ClusterMember member) {
        member.leave();
        Runtime.getRuntime().halt(member.await());
    }
}
