package laconic.command;

import java.nio.file.Path;
import laconic.actor.client.ClusterSubmission;
import picocli.CommandLine.Option;

/** The command-line options for connecting to a cluster as a client. */
final class ClientOptions {

    @Option(
            names = "--tls",
            paramLabel = "DIR",
            description =
                    "Directory of tls.key, tls.crt and ca.crt. The certificate must name this machine's address in the cluster.")
    private Path tls;

    @Option(
            names = "--host-domain",
            paramLabel = "DOMAIN",
            description = "Members reach this machine as 10-0-0-7.DOMAIN instead of 10.0.0.7, as pods in Kubernetes.")
    private String hostDomain;

    ClusterSubmission.Client client() {
        return new ClusterSubmission.Client(tls, hostDomain, null);
    }
}
