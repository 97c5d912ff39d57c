package laconic.command.option;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import laconic.experiment.BadInputException;
import laconic.network.socket.HostPort;
import picocli.CommandLine.Option;

/** The option {@code --metrics}. */
public final class MetricsOption {

    @Option(
            names = "--metrics",
            paramLabel = "[HOST:]PORT",
            description =
                    "Serves Prometheus' metrics at this address, without a password. HOST is 127.0.0.1 by default. The first machine has those of the whole run.")
    private String typed;

    /**
     * Null without the option.
     *
     * @throws BadInputException also if the port is in use
     */
    public HostPort freeAddress() {
        if (typed == null) {
            return null;
        }
        HostPort address = HostPort.parse(typed.contains(":") ? typed : "127.0.0.1:" + typed);
        if (address == null) {
            throw new BadInputException(
                    "--metrics " + typed + " is not allowed; it must be a port such as 9551, or HOST:PORT");
        }
        try (ServerSocket probe = new ServerSocket()) {
            probe.bind(new InetSocketAddress(address.host(), address.port()));
            return address;
        } catch (IOException e) {
            throw new BadInputException(
                    "--metrics " + typed + " cannot be opened (" + e.getMessage()
                            + "); a free port of this machine is needed",
                    e);
        }
    }

    public static String sentence(HostPort address) {
        return "the metrics are at http://" + address + "/metrics";
    }
}
